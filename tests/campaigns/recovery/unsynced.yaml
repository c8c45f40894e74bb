title: replicas that never sync lose acknowledged writes
seed: 1
platform: { star: { hosts: 16, latency: 500us } }
crypto: { signatures: modelled }
agents:
  - group: replica
    count: 3
    stack: [raft]
    raft: { fsync: never }
    disk: { sync: 700us }
  - { group: client, count: 2, stack: [consensus_client], workload: { requests: 2, every: 10s } }
  - { group: burst, count: 1, stack: [consensus_client], workload: { requests: 2, every: 1ms } }
stop_at: 20s
promised_checks: false
checks: [durability]
