# Replicas agree on the order of requests by Mysticeti. The checks and the end of the run follow from the stacks.
platform: { star: { latency: 5ms } }   # or { file: platforms/wan_5_regions.xml }
agents:
  - { group: replica, count: 7, stack: [mysticeti] }
  - { group: client, stack: [consensus_client], workload: { rate: 2/s, duration: 10s } }
faults:   # seven replicas tolerate two faulty ones
  - { behaviour: crash, agents: "replica[0]", at: 2s }
  - { behaviour: equivocate, agents: "replica[6]" }   # Byzantine
  - { link: loss, probability: 1% }
