# Six consensus protocols without any option, under loads up to and beyond their capacity. Narrow links keep that cheap to
# simulate. The gallery calculates each knee.
title: latency against throughput of six consensus protocols
scenario:
  platform: { star: { latency: 25ms, bandwidth: 10Mbps } }
  agents:
    - { group: replica, count: 4, stack: [pbft] }
    - group: client
      count: 8
      stack: [consensus_client]
      workload: { arrivals: poisson, rate: 10/s, duration: 40s, payload: 2kB }
  over_time: { every: 1s, after: 8s }
designs:
  PBFT: { agents.replica.stack: [pbft] }
  HotStuff: { agents.replica.stack: [hotstuff] }
  Tendermint: { agents.replica.stack: [tendermint] }
  Simplex: { agents.replica.stack: [simplex] }
  Mysticeti: { agents.replica.stack: [mysticeti] }
  Raft: { agents.replica.stack: [raft] }
parameters:
  - grid: { agents.client.workload.rate: [20/s, 80/s, 130/s, 160/s, 185/s, 230/s, 400/s, 480/s, 620/s] }
exclude:
  - { design: [PBFT, HotStuff, Tendermint, Simplex, Raft], agents.client.workload.rate: [400/s, 480/s, 620/s] }
  - { design: Mysticeti, agents.client.workload.rate: [80/s, 160/s, 185/s] }
repetitions: 3
metrics:
  latency: performance.latency_ns.p50
  throughput: performance.completed_per_s
labels: { rate: offered load, latency: median latency }
figures:
  - x: { of: throughput, unit: requests/s, log: false }
    y: { of: latency, unit: ms, log: true }
