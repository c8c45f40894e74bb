# Each peer has a message in its outbox that has not arrived when the power fails.
include: delivery_durable.yaml
faults:
  - { link: loss, kinds: [traffic_item], from: 20ms, until: 30ms }
  - { behaviour: power_failure, agents: peer, at: 28ms, lasts: 5ms, keeps: 0 }
