title: mysticeti with disks
seed: 1
platform: { star: { hosts: 16, latency: 500us } }
crypto: { signatures: modelled }
agents:
  - group: replica
    count: 4
    stack: [mysticeti]
    disk: { sync: 700us }
  - { group: client, count: 2, stack: [consensus_client], workload: { requests: 2, every: 10s } }
  - { group: burst, count: 1, stack: [consensus_client], workload: { requests: 2, every: 1ms } }
stop_at: 20s
checks: [durability, agreement, validity, integrity, total_order, certificates, accountability, belief]
