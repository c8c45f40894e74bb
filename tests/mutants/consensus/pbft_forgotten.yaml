# Slot 1 is decided by all but replica 3, which hears no commits. Then the primary is cut off, and view 1 begins with the
# three others: what two of them have decided must come back.
title: a decision that one replica has not heard of
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [pbft], pbft: { view_timeout: 500ms, resend: 200ms } }
  - group: client
    count: 1
    stack: [consensus_client]
    consensus_client: { retry: 200ms }
    workload: { requests: 2, every: 100ms }
faults:
  - { link: loss, kinds: [commit], receivers: "replica[3]", until: 790ms }
outages:
  - { host: host-0, at: 50ms, until: 5s }
heal_at: 5s
stop_at: 8s
checks: [agreement, validity, integrity]
