# Without a reliable layer around it, `fifo` cannot notice the loss of its last message. `conclave explore --lossy` finds that.
title: FIFO order without a reliable layer
agents:
  - { group: peer, count: 2, stack: [fifo, traffic], workload: { requests: 2, every: 10ms } }
checks: [conservation]
