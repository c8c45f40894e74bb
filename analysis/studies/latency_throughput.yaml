# The usual figure of a paper on consensus, at the usual rates. Clients pack their transactions into bundles, so a point takes
# seconds. docs/consensus.md builds the same sweep from `conclave new scenario consensus`.
title: latency against throughput of six consensus protocols with bundles
scenario:
  platform: { star: { latency: 5ms, bandwidth: 1Gbps } }
  agents:
    - { group: replica, count: 4, stack: [pbft] }
    - group: client
      count: 8
      stack: [consensus_client]
      consensus_client: { bundle: { bytes: 100kB, wait: 20ms } }
      workload: { rate: 10000/s, duration: 8s, payload: 512B }
  over_time: { every: 1s, after: 2s }
designs:
  PBFT: { agents.replica.stack: [pbft] }
  HotStuff: { agents.replica.stack: [hotstuff] }
  Tendermint: { agents.replica.stack: [tendermint] }
  Simplex: { agents.replica.stack: [simplex] }
  Mysticeti: { agents.replica.stack: [mysticeti] }
  Raft: { agents.replica.stack: [raft] }
parameters:
  - grid: { agents.client.workload.rate: [10000/s, 40000/s, 60000/s, 72000/s, 95000/s, 190000/s, 260000/s] }
exclude:
  - { design: [PBFT, HotStuff, Tendermint, Simplex, Raft], agents.client.workload.rate: [190000/s, 260000/s] }
  - { design: Mysticeti, agents.client.workload.rate: [40000/s, 60000/s, 72000/s] }
metrics:
  latency: performance.latency_ns.p50
  throughput: performance.completed_per_s
labels: { rate: offered load, latency: median latency }
figures:
  - x: { of: throughput, unit: transactions/s, log: false }
    y: { of: latency, unit: ms, log: true }
