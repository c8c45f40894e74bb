# A receiver delays its acknowledgements, so that one covers several messages. It sends them early for a duplicate, in any
# step once they are overdue because it is busy, and when its host returns from an outage.
title: delayed acknowledgements at a busy receiver
platform: { star: { latency: 5ms } }
agents:
  - { group: sender, count: 3, stack: [exactly_once, traffic], traffic: { to: receiver }, workload: { requests: 60, every: 1ms } }
  - { group: receiver, stack: [exactly_once, traffic], handling: 400us }
faults:
  - { link: duplicate, kinds: [traffic_item], probability: 5% }
outages:
  - { host: host-3, at: 40ms, until: 42ms }
expect:
  values: { outcome.delivery.delivered: 180, metrics.messages_sent: ..359 } # one acknowledgement each would make 360
