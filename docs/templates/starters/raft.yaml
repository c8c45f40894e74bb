# Replicas agree on the order of requests by Raft. The checks and the end of the run follow from the stacks.
platform: { star: { latency: 5ms } }   # or { file: platforms/wan_5_regions.xml }
agents:
  - { group: replica, count: 5, stack: [raft] }
  - { group: client, stack: [consensus_client], workload: { rate: 2/s, duration: 10s } }
faults:   # five replicas tolerate two crashes, but no Byzantine replica
  - { behaviour: crash, agents: "replica[leader]", at: 2s }
  - { link: loss, probability: 1% }
