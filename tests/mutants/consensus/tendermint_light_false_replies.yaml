# Half of the replicas give the same false answer before anyone can answer, but they hold only 20% of the stake.
title: two light replicas of four lie to the client
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
crypto: { signatures: modelled }
agents:
  - { group: replica, count: 4, stack: [tendermint], stake: [40, 40, 10, 10] }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 3 } }
faults:
  - { behaviour: false_replier, agents: "replica[2..3]" }
stop_at: 10s
checks: [agreement, belief]
