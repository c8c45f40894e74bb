# Latency against throughput. The 5 clients together offer from 50 to 1,250 requests per second.
title: latency against throughput of consensus on a WAN
scenario: load.scenario.yaml
parameters:
  - grid:
      agents.replica.stack: [[pbft], [hotstuff], [tendermint], [raft]]
      agents.client.workload.every: [100ms, 40ms, 20ms, 12.5ms, 10ms, 8ms, 6.25ms, 5.5ms, 5ms, 4ms]
repetitions: 5
metrics:
  offered: over_time.requests.begun
  completed: over_time.requests.done
  throughput: { path: over_time.requests.done_per_s, unit: 1/s }
  median: over_time.requests.latency_ns.p50
  tail: over_time.requests.latency_ns.p99
