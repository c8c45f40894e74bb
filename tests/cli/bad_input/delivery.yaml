seed: 1
platform: { star: { hosts: 2 } }
agents:
  - { group: a, count: 3, stack: [atomic_broadcast, traffic], atomic_broadcast: { heartbeat: 1s, election_timeout: 1s } }   #! 94: followers would miss the leader => expected less than election_timeout
  - { group: b, count: 3, stack: [conversations, traffic], conversations: { orders: [] } }   #! 85: no conversation has an order => name one
  - { group: c, count: 3, stack: [conversations, traffic], conversations: { orders: [strict, casual] } }   #! 94: unknown choice `casual` => did you mean `causal`?
stop_at: 1s
checks:
  - no_duplication: { group: bb }   #! 30: there is no group `bb` => did you mean `b`?
