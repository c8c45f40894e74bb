# The first message is lost, so the receiver stores the later ones in its inbox. Its power fails while they wait. It holds
# them again after its restart, and delivers each once when the gap is filled.
title: held messages survive a power failure of a durable receiver
platform: { star: { latency: 5ms } }
agents:
  - group: sender
    stack: [exactly_once, fifo, traffic]
    exactly_once: { durable: true }
    traffic: { to: receiver }
    disk: { sync: 2ms }
    workload: { requests: 10, every: 10ms }
  - { group: receiver, stack: [exactly_once, fifo, traffic], exactly_once: { durable: true }, disk: { sync: 2ms } }
faults:
  - { link: loss, kinds: [traffic_item], when: { fields: { number: 1 } }, until: 100ms }
  - { behaviour: power_failure, agents: receiver, at: 55ms, lasts: 10ms }
expect:
  values: { outcome.delivery.held: 10.., outcome.delivery.delivered: 10, outcome.delivery.duplicates: 0 }
