# Two other groups, listed before and after the replicas, run the protocol a little earlier. Most of their agents send their
# messages to any agent. Their signatures are valid, but the replicas must not count them.
# The option `f` lowers the replicas' quorum from six votes to five, so the last request completes after three replicas crash.
python: [../unison.py]
platform: { star: { latency: 5ms } }
agents:
  - { group: before, count: 12, stack: [unison] }
  - { group: replica, count: 8, stack: [unison], unison: { f: 1 } }
  - { group: after, count: 12, stack: [unison] }
  - { group: client, stack: [consensus_client], workload: { requests: 3, every: 100ms, start: 1s } }
  - group: client_before
    stack: [consensus_client]
    consensus_client: { replicas: before }
    workload: { requests: 3, every: 100ms }
  - group: client_after
    stack: [consensus_client]
    consensus_client: { replicas: after }
    workload: { requests: 3, every: 100ms }
faults:
  - { behaviour: replay, agents: ["before[2..11]", "after[2..11]"], of: sent, to: anyone, probability: 100%, memory: 2 }
  - { behaviour: crash, agents: "replica[5..7]", at: 1190ms }
expect: { verdict: pass }
