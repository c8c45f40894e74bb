# Differs from the other scenarios in all that a protocol could take for granted. The clients come first, so no replica is agent 0.
# Eight replicas need six votes, so two of them may crash. The network is slow, and more requests wait than fit into a batch.
platform: { star: { latency: 150ms, bandwidth: 10Mbps } }
agents:
  - group: customer
    count: 5
    stack: [consensus_client]
    consensus_client: { replicas: server }
    workload: { requests: 3, every: 1s, payload: 4kB }
  - { group: server, count: 8, stack: [unison], unison: { batch: 2 } }
faults:
  - { behaviour: crash, agents: ["server[1]", "server[7]"], at: 1s }
checks: [catch_up]
expect: { verdict: pass }
