# The power fails while no delivered message has been acknowledged.
include: delivery_durable_unordered.yaml
faults:
  - { link: loss, kinds: [delivery_ack], until: 30ms }
  - { behaviour: power_failure, agents: peer, at: 28ms, lasts: 5ms, keeps: 0 }
