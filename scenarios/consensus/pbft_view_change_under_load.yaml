# Ten clients keep seven replicas busy when the primary's host goes off, and the next primary's as well. Views 1 and 2
# fail or begin in the midst of slots that are under way, and nothing that was decided may get lost.
title: two successive PBFT primaries fail under load
seed: 7
platform: { star: { hosts: 17, latency: 500us, spread: 10us } }
crypto: { sign: 20us, verify: 50us }
agents:
  - { group: replica, count: 7, stack: [pbft], pbft: { f: 2, view_timeout: 500ms, resend: 200ms, pipeline: 4, checkpoint: 16, window: 32 }, handling: 2us }
  - group: client
    count: 10
    stack: [consensus_client]
    consensus_client: { retry: 300ms }
    workload: { requests: 60, every: 10ms, payload: 100B }
outages:
  - { host: host-0, at: 155ms, until: 3s }
  - { host: host-1, at: 155ms, until: 4s }
heal_at: 4s
stop_at: 20s
checks: [agreement, validity, integrity, total_order, certificates, accountability, belief, deadlock, { progress: { within: 3s } }]
