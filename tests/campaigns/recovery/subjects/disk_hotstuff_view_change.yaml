# with fault: { behaviour: crash, agents: "replica[0]", at: 4ms }
title: hotstuff with disks, during a change of the leader
seed: 1
platform: { star: { hosts: 16, latency: 500us } }
crypto: { signatures: modelled }
agents:
  - group: replica
    count: 4
    stack: [hotstuff]
    hotstuff: { history: 4 }
    disk: { sync: 700us }
  - { group: client, count: 2, stack: [consensus_client], workload: { requests: 2, every: 10s } }
  - { group: burst, count: 1, stack: [consensus_client], workload: { requests: 2, every: 1ms } }
stop_at: 60s
checks: [durability, agreement, validity, integrity, total_order, certificates, accountability, belief]
