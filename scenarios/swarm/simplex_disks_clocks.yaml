# Each seed of `conclave swarm` samples faults of disks, clocks and links, which end by second 4. Any number of replicas may be
# affected, because they recover from their disks, and safety does not depend on clocks. Without `--swarm` nothing fails.
title: Simplex with failing disks and clocks
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
crypto: { signatures: modelled, sign: 20us, verify: 50us }
agents:
  - { group: replica, count: 4, stack: [simplex], handling: 2us, disk: { sync: 2ms }, clock: { drift: 500ppm } }
  - group: client
    count: 2
    stack: [consensus_client]
    consensus_client: { ask: all, retry: 200ms }
    workload: { requests: 30, every: 70ms, payload: 100B }
swarm:
  of: replica
  victims: 1..4
  faults: 2..7
  draw:
    - { behaviour: process_kill, at: 0s..2s, lasts: 1ms..1s }
    - { behaviour: power_failure, at: 0s..2s, lasts: 1ms..1s }
    - { behaviour: power_failure, agents: replica, at: 0s..2s, lasts: 1ms..1s }
    - { behaviour: disk_stall, at: 0s..2s, lasts: 1ms..2s }
    - { behaviour: disk_stall, at: 0s..2s, lasts: 1ms..2s }
    - { behaviour: clock_drift, rate: 0.25..1, from: 0s..2s, lasts: 100ms..2s }
    - { behaviour: clock_drift, rate: 1..4, from: 0s..2s, lasts: 100ms..2s }
    - { behaviour: clock_freeze, from: 0s..2s, lasts: 1ms..2s }
    - { behaviour: clock_step, at: 0s..2s, by: -10s..10s }
    - { link: loss, probability: 1%..20%, until: 4s }
    - { link: reorder, probability: 1%..50%, spread: 1ms..50ms, until: 4s }
    - { link: partition, between: ["replica[0..1]", "replica[2..3]"], from: 0s..1s, until: 1s..4s }
heal_at: 4s
stop_at: 30s
checks: [agreement, validity, integrity, total_order, certificates, nullification, belief, durability, { progress: { within: 20s } }]
