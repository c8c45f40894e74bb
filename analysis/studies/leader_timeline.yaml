# What happens when the leader crashes for good? Six consensus protocols at their default options, at 20 requests per second.
title: consensus around a crashed leader
scenario:
  platform: { star: { latency: 10ms, bandwidth: 10Mbps } }
  agents:
    - { group: replica, count: 4, stack: [pbft] }
    - group: client
      count: 4
      stack: [consensus_client]
      workload: { arrivals: poisson, rate: 20/s, duration: 20s, payload: 1kB }
  faults: [{ behaviour: crash, agents: "replica[leader]", at: 8s }]
  over_time: { every: 500ms, after: 3s }
  stop_at: 20s
designs:
  PBFT: { agents.replica.stack: [pbft] }
  HotStuff: { agents.replica.stack: [hotstuff] }
  Tendermint: { agents.replica.stack: [tendermint] }
  Simplex: { agents.replica.stack: [simplex] }
  Mysticeti: { agents.replica.stack: [mysticeti] }
  Raft: { agents.replica.stack: [raft] }
repetitions: 20
metrics:
  time: over_time.requests.steps[].at_s
  throughput: over_time.requests.steps[].done_per_s
  latency: performance.latency_histogram
figures:
  - { name: leader_timeline, x: time, y: { of: throughput, unit: requests/s }, panels: design }
  - { name: leader_latencies, x: { of: latency, unit: ms } }
