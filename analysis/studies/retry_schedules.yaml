# Four retransmission schedules on a lossy path with a round trip of 20 ms.
title: retry schedules against loss
scenario:
  platform: { star: { latency: 5ms } }
  agents:
    - group: sender
      stack: [at_least_once, traffic]
      traffic: { to: receiver }
      workload: { arrivals: poisson, rate: 10/s, requests: 300, payload: 100B }
    - { group: receiver, stack: [at_least_once, traffic] }
  faults: [{ link: loss, probability: 10% }]
designs:
  every 100 ms: { agents.sender.at_least_once: { timeout: 100ms, factor: 1, jitter: none } }
  every 15 ms: { agents.sender.at_least_once: { timeout: 15ms, factor: 1, jitter: none } }
  doubling from 100 ms: { agents.sender.at_least_once: { timeout: 100ms, factor: 2, jitter: none } }
  adaptive: { agents.sender.at_least_once: { timer: adaptive } }
parameters:
  - grid: { "faults[0].probability": [1%, 5%, 10%, 20%, 30%] }
repetitions: 20
metrics:
  tail: performance.latency_ns.p99
  retransmissions: outcome.delivery.retransmissions / performance.offered
labels: { probability: message loss, tail: 99th percentile of latency, retransmissions: retransmissions per message }
figures:
  - y: [{ of: tail, unit: ms, log: true }, { of: retransmissions, log: false }]
