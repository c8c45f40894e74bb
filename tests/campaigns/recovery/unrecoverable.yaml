title: one lost message blocks a window of one for longer than the run
seed: 1
platform: { star: { hosts: 2, latency: 500us } }
agents:
  - group: peer
    count: 2
    stack: [exactly_once, traffic]
    exactly_once: { window: 1, timeout: 30s }
    workload: { requests: 2, every: 10s }
stop_at: 20s
promised_checks: false
