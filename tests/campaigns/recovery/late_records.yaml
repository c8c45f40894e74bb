title: receivers that record a delivery after the step
seed: 1
platform: { star: { hosts: 16, latency: 500us } }
crypto: { signatures: modelled }
agents:
  - group: peer
    count: 2
    stack: [exactly_once, traffic]
    exactly_once: { durable: true, record: after_step }
    disk: { sync: 700us }
    traffic: { burst: 2 }
    workload: { requests: 2, every: 10s }
stop_at: 20s
promised_checks: false
checks: [no_duplication]
