# Loads up to saturation, without faults. The 10 clients together offer from 5 to 800 requests per second, and never retry.
# The warm-up is 30 s, because near saturation the backlog of TCP's first slow start drains slowly.
title: Byzantine consensus protocols under load
scenario: comparison.scenario.yaml
designs:
  PBFT: { agents.replica.stack: [pbft], agents.replica.pbft.view_timeout: 2s }
  HotStuff: { agents.replica.stack: [hotstuff], agents.replica.hotstuff.timeout: 2s }
  Tendermint: { agents.replica.stack: [tendermint], agents.replica.tendermint.timeout: 2s }
  Simplex: { agents.replica.stack: [simplex], agents.replica.simplex.timeout: 2s }
  Mysticeti: { agents.replica.stack: [mysticeti], agents.replica.mysticeti.timeout: 2s }
set: { agents.client.consensus_client.retry: 1min, agents.client.workload.duration: 55s, stop_at: 55s, over_time.after: 30s }
parameters:
  - grid: { agents.client.workload.rate: [5, 10, 20, 31.25, 50, 62.5, 80, 125, 200, 320, 400, 500, 640, 800] }
exclude:
  - { design: [PBFT, HotStuff, Tendermint, Simplex], agents.client.workload.rate: 200..800 }
  - { design: Mysticeti, agents.client.workload.rate: [10, 31.25, 50, 62.5, 125] }
repetitions: 3
metrics:
  median: performance.latency_ns.p50
  throughput: performance.completed_per_s
labels: { rate: offered load, median: median latency }
figures:
  - x: { of: rate, unit: requests/s, log: true }
    y: [{ of: median, unit: s, log: true }, { of: throughput, unit: requests/s, log: true }]
