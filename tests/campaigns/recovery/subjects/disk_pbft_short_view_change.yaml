# with fault: { behaviour: crash, agents: "replica[0]", at: 4ms }
title: pbft with disks, during a view change with short messages
seed: 1
platform: { star: { hosts: 16, latency: 500us } }
crypto: { signatures: modelled }
agents:
  - group: replica
    count: 4
    stack: [pbft]
    pbft: { commits: macs }
    disk: { sync: 700us }
  - { group: client, count: 2, stack: [consensus_client], workload: { requests: 2, every: 10s } }
  - { group: burst, count: 1, stack: [consensus_client], workload: { requests: 2, every: 1ms } }
stop_at: 60s
checks: [durability, agreement, validity, integrity, total_order, certificates, accountability, belief]
