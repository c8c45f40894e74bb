# A receiver asks ten times for everything whenever it gets something. Its senders answer so much and no more, and the others
# do not notice.
title: a flood of negative acknowledgements
seed: 7
platform: { star: { hosts: 4, latency: 500us } }
agents:
  - group: peer
    count: 4
    stack: [fifo, traffic]
    fifo: { patience: 50ms }
    traffic: { pattern: all }
    workload: { requests: 200, every: 5ms }
faults:
  - { behaviour: nak_storm, agents: "peer[3]", naks: 10 }
  - { link: loss, probability: 10%, until: 900ms }
heal_at: 900ms
stop_at: 10s
checks: [delivery_integrity, no_duplication, fifo_order, bounded_buffers, { conservation: { within: 5s, complete: true } }]
