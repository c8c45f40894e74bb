# As pbft_state_transfer.yaml, but the replica that is asked first sends a state of its own making.
title: a replica that is offered a false state
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [pbft], pbft: { checkpoint: 4, window: 8, resend: 100ms } }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 40, every: 50ms } }
faults:
  - { behaviour: false_server, agents: "replica[0]" }
outages:
  - { host: host-3, at: 110ms, until: 1500ms }
heal_at: 1500ms
stop_at: 10s
checks: [agreement, validity, integrity, total_order, certificates]
