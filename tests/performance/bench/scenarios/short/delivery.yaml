title: ten peers send 100 messages each
seed: 1
platform: { star: { hosts: 10 } }
agents:
  - { group: client, count: 10, stack: [exactly_once, fifo, traffic], workload: { requests: 100, rate: 100/s, arrivals: poisson } }
stop_at: 10h
checks: [no_duplication, fifo_order, conservation]
