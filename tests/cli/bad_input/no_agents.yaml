seed: 1
platform: { star: { hosts: 2 } }
agents: []                                       #! 9: there are no agents
stop_at: 1s
