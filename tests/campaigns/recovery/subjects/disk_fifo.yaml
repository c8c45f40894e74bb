# with fault: { link: reorder, probability: 50%, spread: 3ms }
title: fifo with disks
seed: 1
platform: { star: { hosts: 16, latency: 500us } }
crypto: { signatures: modelled }
agents:
  - group: peer
    count: 2
    stack: [exactly_once, fifo, traffic]
    exactly_once: { durable: true }
    disk: { sync: 700us }
    traffic: { burst: 6, conversations: 2 }
    workload: { requests: 2, every: 10s }
stop_at: 20s
checks: [no_duplication, fifo_order, { conservation: { within: 5s, complete: true } }]
