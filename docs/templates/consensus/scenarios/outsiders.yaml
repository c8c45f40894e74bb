# A second group runs the protocol a little earlier, and most of it sends its messages to any agent. Their signatures are valid,
# but the replicas must not count them. The option `f` lowers the replicas' quorum from six votes to five.
edition: 4
platform: { star: { latency: 5ms } }
agents:
  - { group: replica, count: 8, stack: [unison], unison: { f: 1 } }
  - { group: outsider, count: 12, stack: [unison] }
  - { group: client, stack: [consensus_client], workload: { requests: 3, every: 100ms, start: 1s } }
  - group: outside_client
    stack: [consensus_client]
    consensus_client: { replicas: outsider }
    workload: { requests: 3, every: 100ms }
faults:
  - { behaviour: replay, agents: "outsider[2..11]", of: sent, to: anyone, probability: 100%, memory: 2 }
expect: { verdict: pass }
