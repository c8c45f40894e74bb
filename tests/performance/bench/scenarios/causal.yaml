title: 300 agents send ten messages each in causal order
seed: 7
platform: { star: { hosts: 300, latency: 500us } }
agents:
  - group: peer
    count: 300
    stack: [exactly_once, causal, traffic]
    exactly_once: { timeout: 20ms, confirm: true }
    traffic: { pattern: random, answers: 70%, generations: 20 }
    workload: { requests: 10, every: 10ms }
faults:
  - { link: loss, probability: 10% }
  - { link: reorder, probability: 50%, spread: 50ms }
stop_at: 20s
promised_checks: false  # the row compares two layers under the same checkers
checks: [delivery_integrity, no_duplication, fifo_order, { conservation: { within: 15s, complete: true } }]
