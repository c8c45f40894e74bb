title: updates over a network that loses, duplicates and reorders messages
seed: 7
python: [../unison.py]
platform: { star: { latency: 500us } }
agents:
  - { group: peer, count: 3, stack: [unison, traffic], workload: { requests: 100, every: 5ms } }
faults:
  - { link: reorder, spread: 30ms }
  - { link: duplicate, probability: 10% }
  - { link: loss, probability: 5% }
stop_at: 2s
checks: [delivery_integrity, no_duplication, fifo_order]
expect: { verdict: pass, warnings: [incomplete_work] }  # the layer drops late updates, and resends nothing
