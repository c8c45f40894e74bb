# with fault: { link: reorder, probability: 50%, spread: 3ms }
title: dag with disks
seed: 1
platform: { star: { hosts: 16, latency: 500us } }
crypto: { signatures: modelled }
agents:
  - group: peer
    count: 2
    stack: [exactly_once, dag, traffic]
    exactly_once: { durable: true }
    disk: { sync: 700us }
    traffic: { burst: 6, requires: 80% }
    workload: { requests: 2, every: 10s }
stop_at: 20s
checks: [no_duplication, dependency_order, { conservation: { within: 5s, complete: true } }]
