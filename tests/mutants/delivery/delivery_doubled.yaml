# Every other message comes twice.
title: at most once among copies
seed: 7
platform: { star: { hosts: 3, latency: 500us } }
agents:
  - { group: peer, count: 3, stack: [at_most_once, traffic], workload: { requests: 50, every: 10ms } }
faults:
  - { link: duplicate, probability: 50% }
stop_at: 5s
checks: [delivery_integrity, no_duplication]
