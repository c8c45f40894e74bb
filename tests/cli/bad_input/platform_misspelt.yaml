seed: 1
platform: { satr: { hosts: 2 } }                 #! 13: unknown key `satr` => did you mean `star`?
agents: [{ group: replica, count: 4, stack: [pbft] }]
stop_at: 1s
