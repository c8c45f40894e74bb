# Each seed of `conclave swarm` cuts links and restarts replicas from their disks, while clients read under leases. Two
# clocks differ by at most 9.5%, which the default `max_drift` of 10% covers, so no read is stale.
title: Raft with leases, drifting clocks and failing disks
seed: 7
platform: { star: { hosts: 8, latency: 1ms } }
agents:
  - group: replica
    count: 5
    stack: [raft]
    raft: { reads: lease, history: 5 }
    disk: { sync: 4ms }
    clock: { drift: 5% }
  - group: client
    count: 3
    stack: [consensus_client]
    consensus_client: { read_only: 60%, retry: 50ms, outstanding: 2 }
    workload: { requests: 60, every: 30ms }
swarm:
  of: replica
  victims: 1..5
  faults: 2..6
  draw:
    - { behaviour: power_failure, at: 200ms..1500ms, lasts: 1ms..400ms }
    - { behaviour: power_failure, agents: replica, at: 200ms..1500ms, lasts: 1ms..400ms }
    - { behaviour: process_kill, at: 200ms..1500ms, lasts: 1ms..400ms }
    - { behaviour: disk_stall, at: 200ms..1500ms, lasts: 1ms..500ms }
    - { behaviour: pause, from: 200ms..1s, until: 1s..2s }
    - { link: loss, probability: 1%..30%, until: 2s }
    - { link: duplicate, probability: 1%..50%, until: 2s }
    - { link: reorder, probability: 1%..50%, spread: 1ms..200ms, until: 2s }
    - { link: partition, between: [["replica[0..1]", "client[0]"], ["replica[2..4]", "client[1..2]"]], from: 200ms..1s, until: 1s..2s }
    - { link: partition, between: [["replica[3..4]", "client[1]"], ["replica[0..2]", "client[2]"]], from: 200ms..1s, until: 1s..2s }
heal_at: 2s
stop_at: 6s
checks: [agreement, durability, integrity, total_order, certificates, belief, { progress: { within: 3s } }]
