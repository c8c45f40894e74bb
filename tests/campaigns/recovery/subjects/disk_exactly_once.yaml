title: exactly_once with disks
seed: 1
platform: { star: { hosts: 16, latency: 500us } }
crypto: { signatures: modelled }
agents:
  - group: peer
    count: 3
    stack: [exactly_once, traffic]
    exactly_once: { durable: true, confirm: true }
    disk: { sync: 700us }
    traffic: { pattern: all, burst: 2 }
    workload: { requests: 2, every: 10s }
stop_at: 20s
checks: [delivery_integrity, no_duplication, sender_belief, { conservation: { within: 5s, complete: true } }]
