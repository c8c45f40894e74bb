seed: &two 2
platform: { star: { hosts: 6 } }
agents:
  - &first { group: a, count: *two, stack: &stack [exactly_once, traffic], workload: &load { requests: 5 } }
  - { <<: *first, group: b }
  - { <<: [{ group: c, stack: *stack }, *first], workload: { <<: *load, every: 10ms } }
faults: [&loss { link: loss, probability: 10% }, *loss]
stop_at: 10s
