seed: 1
platform:
  star: { hosts: 2 }
  cluster: { hosts: 2 }                          #! 3: `cluster` beside `star` => a platform is exactly one of
agents: [{ group: replica, count: 4, stack: [pbft] }]
stop_at: 1s
