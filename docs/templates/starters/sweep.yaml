# Compares two protocols as the group grows. `conclave explain sweep` lists all keys.
scenario:   # or the name of a file
  agents:
    - { group: replica, count: 4, stack: [pbft] }
    - { group: client, stack: [consensus_client], workload: { rate: 10/s, duration: 2s } }
  faults: [{ link: jitter, mean: 2ms }]
designs:   # each overrides some keys, as `--set` does
  PBFT: {}
  HotStuff: { agents.replica.stack: [hotstuff] }
parameters:
  - grid: { agents.replica.count: [4, 7, 10] }
repetitions: 5   # seeds for each combination
metrics:         # `conclave explain metrics` lists them
  latency: performance.latency_ns.p50
  messages: performance.messages_per_unit
# references: { messages: { paper: { file: published.csv } } }   # expected values: a table or a formula
