# Reads that bypass the log, and the view change of the paper. Checkpoints are rarer, so new views repeat more slots.
x-components: [pbft]
platform: { star: { latency: 5ms } }
agents:
  - group: replica
    count: 4
    stack: [pbft]
    pbft: { checkpoint: 6, window: 12, batch: 1, certificates: list, new_view: full }
  - group: client
    count: 2
    stack: [consensus_client]
    consensus_client: { read_only: 30% }
    workload: { requests: 12, every: 100ms }
explore: { schedules: 30000 }
expect: { verdict: pass }
