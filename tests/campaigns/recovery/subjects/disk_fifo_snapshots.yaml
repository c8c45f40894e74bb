title: fifo with disks, whose log is compacted
seed: 1
platform: { star: { hosts: 16, latency: 500us } }
crypto: { signatures: modelled }
agents:
  - group: peer
    count: 2
    stack: [exactly_once, fifo, traffic]
    exactly_once: { durable: true, confirm: true }
    disk: { sync: 700us }
    traffic: { burst: 80 }
    workload: { requests: 2, every: 10s }
stop_at: 20s
checks: [no_duplication, fifo_order, sender_belief, { conservation: { within: 5s, complete: true } }]
