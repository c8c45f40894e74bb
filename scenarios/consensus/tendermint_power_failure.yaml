# All replicas lose power under load and restart from their disks. Later one disk stalls, and one process is killed.
title: Tendermint keeps every acknowledged write when all replicas lose power
seed: 7
platform: { star: { hosts: 6, latency: 500us } }
crypto: { signatures: modelled }
agents:
  - { group: replica, count: 4, stack: [tendermint], disk: { sync: 1ms, jitter: { mean: 500us } } }
  - group: client
    count: 2
    stack: [consensus_client]
    consensus_client: { outstanding: 4 }
    workload: { requests: 100, every: 50ms, payload: 100B }
faults:
  - { behaviour: power_failure, agents: replica, at: 1006ms, lasts: 500ms }
  - { behaviour: disk_stall, agents: "replica[2]", at: 3s, lasts: 500ms }
  - { behaviour: process_kill, agents: "replica[0]", at: 4006ms, lasts: 100ms }
stop_at: 30s
checks: [durability, agreement, validity, integrity, total_order, certificates, accountability, belief, { progress: { within: 5s } }]
