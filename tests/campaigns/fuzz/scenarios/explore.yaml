agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, count: 2, stack: [consensus_client], workload: { requests: 2 } }
explore:
  schedules: 200
  seed: 3
  requests: 1
  group: replica
  byzantine: 0
  crashes: { replica: 1, client: 1 }
  correct: ["replica[0]"]
  lost_state: [client]
  reliable: false
  lossy: true
  without: [pauses, duplicates]
  method: random
  without_generator: [race]
  step_seconds: 5
  strict: true
