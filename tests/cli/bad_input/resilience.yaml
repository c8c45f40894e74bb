seed: 1
platform: { star: { hosts: 2 } }
agents:
  - { group: replica, count: 6, stack: [pbft], pbft: { f: 2 } }   #! 59: 6 replicas cannot tolerate f = 2
  - { group: client, count: 1, stack: [consensus_client], consensus_client: { replicas: replcia }, workload: { requests: 1 } }   #! 89: there is no group `replcia` of replicas => did you mean `replica`?
stop_at: 1s
checks: [agrement]                               #! 10: unknown checker `agrement` => did you mean `agreement`?
