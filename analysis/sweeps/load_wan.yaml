# Latency against throughput. The 5 clients together offer from 50 to 1,250 requests per second.
title: latency against throughput of consensus on a WAN
scenario: load.scenario.yaml
designs:
  PBFT: { agents.replica.stack: [pbft] }
  HotStuff: { agents.replica.stack: [hotstuff] }
  Tendermint: { agents.replica.stack: [tendermint] }
  Raft: { agents.replica.stack: [raft] }
parameters:
  - grid: { agents.client.workload.rate: [50/s, 125/s, 250/s, 400/s, 500/s, 625/s, 800/s, 900/s, 1000/s, 1250/s] }
repetitions: 5
metrics:
  throughput: performance.completed_per_s
  median: performance.latency_ns.p50
  tail: performance.latency_ns.p99
labels: { rate: offered load, median: median latency, tail: 99th percentile of latency }
figures:
  - x: { of: throughput, unit: requests/s }
    y: [{ of: median, unit: ms, log: true }, { of: tail, unit: ms, log: true }]
