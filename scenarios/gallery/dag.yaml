# Each validator makes one block per round while a request is open. `conclave report` draws the DAG.
title: Mysticeti orders a DAG of blocks
agents:
  - { group: replica, count: 4, stack: [mysticeti] }
  - { group: client, count: 2, stack: [consensus_client], workload: { requests: 10, every: 100ms } }
