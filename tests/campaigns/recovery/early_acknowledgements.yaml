title: receivers that acknowledge before the sync
seed: 1
platform: { star: { hosts: 16, latency: 500us } }
crypto: { signatures: modelled }
agents:
  - group: peer
    count: 2
    stack: [exactly_once, traffic]
    exactly_once: { durable: true, acknowledge: before_sync }
    disk: { sync: 700us }
    traffic: { burst: 2 }
    workload: { requests: 2, every: 10s }
stop_at: 20s
promised_checks: false
checks: [no_duplication]
