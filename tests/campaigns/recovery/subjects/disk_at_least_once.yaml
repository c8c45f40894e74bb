title: at_least_once with disks
seed: 1
platform: { star: { hosts: 16, latency: 500us } }
crypto: { signatures: modelled }
agents:
  - group: peer
    count: 2
    stack: [at_least_once, traffic]
    at_least_once: { durable: true }
    disk: { sync: 700us }
    traffic: { burst: 3 }
    workload: { requests: 2, every: 10s }
stop_at: 20s
checks: [delivery_integrity, { conservation: { within: 5s, complete: true } }]
