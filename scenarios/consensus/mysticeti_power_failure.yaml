# All validators lose power while a request is being ordered. They read their blocks back from disk and reach the same decisions.
title: Mysticeti restarts from disk
seed: 7
platform: { star: { hosts: 6, latency: 500us } }
crypto: { signatures: modelled }
agents:
  - { group: replica, count: 4, stack: [mysticeti], disk: { sync: 2ms } }
  - { group: client, count: 2, stack: [consensus_client], workload: { requests: 10, every: 100ms } }
faults:
  - { behaviour: power_failure, agents: replica, at: 510ms, lasts: 500ms }
stop_at: 20s
checks: [durability, agreement, integrity, total_order, certificates, accountability, { progress: { within: 5s } }]
