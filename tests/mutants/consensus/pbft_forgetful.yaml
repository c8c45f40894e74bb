# As pbft_forgotten.yaml, but the primary of view 1 would rather forget what was decided. Its proof tells on it.
title: a new primary that forgets a decision
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [pbft], pbft: { view_timeout: 500ms, resend: 200ms, new_view: full } }
  - group: client
    count: 1
    stack: [consensus_client]
    consensus_client: { retry: 200ms }
    workload: { requests: 2, every: 100ms }
faults:
  - { behaviour: forgetful_primary, agents: "replica[1]" }
  - { link: loss, kinds: [commit], receivers: "replica[3]", until: 790ms }
outages:
  - { host: host-0, at: 50ms, until: 5s }
heal_at: 5s
stop_at: 8s
checks: [agreement, validity, integrity]
