# One of seven validators signs two blocks per round, and another has crashed. The honest ones fetch the second blocks, accuse their
# author, skip the slots of the crashed validator, and agree. `conclave report` shows all of this in the DAG.
title: Mysticeti with an equivocating and a crashed validator
seed: 7
platform: { star: { hosts: 11, latency: 5ms } }
crypto: { signatures: modelled }
agents:
  - { group: replica, count: 7, stack: [mysticeti], mysticeti: { timeout: 100ms } }
  - { group: client, count: 4, stack: [consensus_client], consensus_client: { ask: all }, workload: { requests: 4, every: 100ms } }
faults:
  - { behaviour: twins, agents: "replica[2]" }
  - { behaviour: crash, agents: "replica[5]", at: 50ms }
stop_at: 10s
checks: [agreement, validity, integrity, total_order, certificates, { accountability: { least: 1 } }, { progress: { within: 2s } }]
