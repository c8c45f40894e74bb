# Four validators make a block each per round while a request is open, and are silent otherwise. A leader's block is committed
# three message delays after it was sent. `conclave report` draws the DAG.
title: Mysticeti with four validators
seed: 7
platform: { star: { hosts: 6, latency: 500us, bandwidth: 1Gbps } }
crypto: { signatures: modelled, sign: 20us, verify: 50us }
agents:
  - { group: replica, count: 4, stack: [mysticeti], handling: 2us }
  - { group: client, count: 2, stack: [consensus_client], workload: { requests: 10, every: 100ms, payload: 100B } }
stop_at: 10s
checks: [agreement, validity, integrity, total_order, certificates, belief, { progress: { within: 1s } }]
