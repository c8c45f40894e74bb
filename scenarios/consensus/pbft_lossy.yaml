# For five seconds a fifth of all messages is lost, some come twice, and some overtake others; for one second the group is
# split. Votes, proposals, view changes and checkpoints are sent again until a quorum has them.
title: PBFT on unreliable links
seed: 7
platform: { star: { hosts: 9, latency: 500us, spread: 10us } }
agents:
  - { group: replica, count: 7, stack: [pbft], pbft: { f: 2, view_timeout: 1s, resend: 100ms, checkpoint: 8, window: 16 } }
  - group: client
    count: 2
    stack: [consensus_client]
    consensus_client: { retry: 500ms }
    workload: { requests: 40, every: 100ms }
faults:
  - { link: loss, probability: 20%, until: 5s }
  - { link: duplicate, probability: 10%, until: 5s }
  - { link: reorder, probability: 20%, spread: 20ms, until: 5s }
  - { link: partition, between: ["replica[0..3]", "replica[4..6]"], from: 2s, until: 3s }
heal_at: 5s
stop_at: 30s
checks: [agreement, validity, integrity, total_order, certificates, accountability, belief, deadlock, { progress: { within: 10s } }]
