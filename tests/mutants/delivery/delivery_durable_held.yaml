# The power fails while messages wait behind a lost one.
include: delivery_durable.yaml
faults:
  - { link: loss, kinds: [traffic_item], when: { fields: { number: 1 } }, until: 30ms }
  - { behaviour: power_failure, agents: peer, at: 28ms, lasts: 5ms, keeps: 0 }
