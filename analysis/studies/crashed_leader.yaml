# Six consensus protocols at their default options, under loads up to saturation. Narrow links and large requests keep that
# cheap to simulate. The first 3 s are a warm-up, and the leader crashes for good 2 s later.
title: consensus with and without a crashed leader
scenario:
  platform: { star: { latency: 10ms, bandwidth: 10Mbps } }
  agents:
    - { group: replica, count: 4, stack: [pbft] }
    - group: client
      count: 4
      stack: [consensus_client]
      workload: { arrivals: poisson, rate: 10/s, duration: 30s, payload: 8kB }
  over_time: { every: 1s, after: 3s }
  stop_at: 30s
designs:
  PBFT: { agents.replica.stack: [pbft] }
  HotStuff: { agents.replica.stack: [hotstuff] }
  Tendermint: { agents.replica.stack: [tendermint] }
  Simplex: { agents.replica.stack: [simplex] }
  Mysticeti: { agents.replica.stack: [mysticeti] }
  Raft: { agents.replica.stack: [raft] }
parameters:
  - grid: { agents.client.workload.rate: [5/s, 15/s, 30/s, 45/s, 70/s] }
  - named:
      case:
        no faults: {}
        crashed leader: { faults: [{ behaviour: crash, agents: "replica[leader]", at: 5s }] }
repetitions: 5
metrics:
  latency: performance.latency_ns.mean
  throughput: performance.completed_per_s
labels: { rate: offered load, latency: mean latency }
figures:
  - x: { of: throughput, unit: requests/s, log: false }
    y: { of: latency, unit: ms, log: true }
    panels: case
