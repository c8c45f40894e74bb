# Loads up to saturation, without faults. The 10 clients together offer from 5 to 800 requests per second, and never retry.
title: Byzantine consensus protocols under load
scenario: comparison.scenario.yaml
parameters:
  - variants:
      - { agents.replica.stack: [[pbft]], agents.replica.pbft.view_timeout: 2s,
          agents.client.workload.every: [2s, 1s, 500ms, 320ms, 200ms, 160ms, 125ms, 80ms] }
      - { agents.replica.stack: [[tendermint]], agents.replica.tendermint.timeout: 2s,
          agents.client.workload.every: [2s, 1s, 500ms, 320ms, 200ms, 160ms, 125ms, 80ms] }
      - { agents.replica.stack: [[hotstuff]], agents.replica.hotstuff.timeout: 2s,
          agents.client.workload.every: [2s, 1s, 500ms, 320ms, 200ms, 160ms, 125ms, 80ms] }
      - { agents.replica.stack: [[simplex]], agents.replica.simplex.timeout: 2s,
          agents.client.workload.every: [2s, 1s, 500ms, 320ms, 200ms, 160ms, 125ms, 80ms] }
      - { agents.replica.stack: [[mysticeti]], agents.replica.mysticeti.timeout: 2s,
          agents.client.workload.every: [2s, 500ms, 125ms, 50ms, 31250us, 25ms, 20ms, 15625us, 12500us] }
  - grid: { agents.client.consensus_client.retry: 1min, agents.client.workload.duration: 30s, stop_at: 30s }
repetitions: 3
metrics:
  offered: over_time.requests.begun
  completed: over_time.requests.done
  throughput: { path: over_time.requests.done_per_s, unit: 1/s }
  median: over_time.requests.latency_ns.p50
