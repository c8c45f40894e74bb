# Slot 1 is decided by all but replica 3, which hears no commits and soon gives up. The old primary uses that: with a
# forged certificate it claims that nothing was in slot 1.
title: an old primary that rewrites its past
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [pbft], pbft: { view_timeout: 500ms, resend: 200ms } }
  - group: client
    count: 1
    stack: [consensus_client]
    consensus_client: { retry: 2s }
    workload: { requests: 2, every: 100ms }
faults:
  - { behaviour: forging_primary, agents: "replica[0]" }
  - { link: loss, kinds: [commit], receivers: "replica[3]", until: 600ms }
heal_at: 5s
stop_at: 8s
checks: [agreement, validity, integrity]
