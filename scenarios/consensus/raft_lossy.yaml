# One message in ten is lost, one in ten comes twice and one in ten late, until the network heals at 5 s. Raft repeats what
# was not answered; the client repeats its request.
title: Raft on unreliable links
seed: 7
platform: { star: { hosts: 6, latency: 500us } }
agents:
  - { group: replica, count: 5, stack: [raft], handling: 2us }
  - group: client
    count: 2
    stack: [consensus_client]
    consensus_client: { retry: 300ms }
    workload: { requests: 50, every: 100ms }
faults:
  - { link: loss, probability: 10%, until: 5s }
  - { link: duplicate, probability: 10%, until: 5s }
  - { link: reorder, spread: 20ms, probability: 10%, until: 5s }
heal_at: 5s
stop_at: 30s
checks: [agreement, validity, integrity, { progress: { within: 3s } }]
