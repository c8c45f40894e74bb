title: bracha over a reliable layer
seed: 1
platform: { star: { hosts: 16, latency: 500us } }
crypto: { signatures: modelled }
agents:
  - { group: member, count: 4, stack: [exactly_once, bracha], workload: { requests: 2, every: 10s } }
stop_at: 20s
checks: [{ reliable_broadcast: { within: 5s } }]
