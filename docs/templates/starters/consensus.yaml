# Replicas agree on the order of requests. The checks and the end of the run follow from the stacks.
platform: { star: { latency: 5ms } }   # or { file: platforms/wan_5_regions.xml }
agents:
  - group: replica
    count: 7
    stack: [pbft]   # or hotstuff, tendermint, simplex, mysticeti
  - { group: client, stack: [consensus_client], workload: { rate: 2/s, duration: 10s } }
  # For thousands of requests per second, give the client `consensus_client: { bundle: {} }`.
faults:   # seven replicas tolerate two faulty ones
  - { behaviour: crash, agents: "replica[leader]", at: 2s }
  - { behaviour: equivocate, agents: "replica[6]" }   # Byzantine: remove it to try raft
  - { link: loss, probability: 1% }
  # - { link: partition, between: ["replica[0..2]", "replica[3..6]"], from: 6s, until: 8s }
