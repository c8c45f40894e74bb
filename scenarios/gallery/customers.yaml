# The orders of one customer arrive in sequence. A lost order holds up only that customer, and the other seven do not wait for it.
title: the orders of each customer have their own sequence
python: [shop.py]
platform: { star: { latency: 20ms } }
messages:
  - { kinds: [order], conversation: customer }
agents:
  - { group: shop, stack: [exactly_once, fifo, witness, shop], workload: { requests: 1000, every: 10ms } }
  - { group: warehouse, stack: [exactly_once, fifo, witness, warehouse] }
faults:
  - { link: loss, probability: 5% }
stop_at: 30s
