# The first message is lost, so the receiver holds the later ones. Their sender then restarts without state, and never
# fills the gap. The receiver drops what it holds, and delivers the messages of the new incarnation in order.
title: a sender restarts while its receiver holds its messages
platform: { star: { latency: 5ms } }
agents:
  - { group: sender, stack: [exactly_once, fifo, traffic], traffic: { to: receiver }, workload: { requests: 20, every: 10ms } }
  - { group: receiver, stack: [exactly_once, fifo, traffic] }
faults:
  - { link: loss, kinds: [traffic_item], when: { fields: { number: 1 } }, until: 100ms }
  - { behaviour: crash_recover, agents: sender, at: 55ms, lasts: 50ms, state: lost }
expect:
  values: { outcome.delivery.held: 5, outcome.delivery.delivered: 9, work.messages.open: 0 }
  warnings: [incomplete_work]
