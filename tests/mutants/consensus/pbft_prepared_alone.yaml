# In view 0 only the primary hears prepares, so only it is prepared; then it is cut off. The others begin view 1 without
# it, and order two requests where it had one. Nothing was decided, so that is right.
title: a primary that alone is prepared
seed: 7
platform: { star: { hosts: 6, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [pbft], pbft: { view_timeout: 500ms, resend: 200ms } }
  - group: client
    count: 2
    stack: [consensus_client]
    consensus_client: { retry: 200ms }
    workload: { requests: 1, every: 1s }
faults:
  - { link: loss, kinds: [prepare], receivers: "replica[1..3]", until: 490ms }
  - { link: partition, between: ["client[1]", "replica[0..3]"], until: 100ms }
outages:
  - { host: host-0, at: 50ms, until: 3s }
heal_at: 3s
stop_at: 6s
checks: [agreement, validity, integrity]
