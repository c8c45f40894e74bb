seed: 1
platform: { star: { hosts: 1000000, spread: 1h } }  #! 45: 1h more for each of 1000000 hosts is too long
agents: [{ group: replica, count: 4, stack: [pbft] }]
stop_at: 1s
