seed: 1
platform: { star: { hosts: 2 } }
agents:
  - { group: replica, count: 4, stack: [pbft], pbft: { ff: 1 } }   #! 56: unknown key `ff` => did you mean `f`?
  - { group: b, count: 4, stack: [pbft], pbft: [1] }   #! 48: found a list, expected a map of options
  - { group: c, count: 4, stack: [pbft], consensus_client: { retry: 1s } }   #! 42: `consensus_client` is not in the stack of this group
  - { group: d, count: 1, stack: [consensus_client], consensus_client: { retry: 0s } }   #! 81: `0s` is out of range
stop_at: 1s
