# One of four replicas after the other is off for a second and comes back with what it had promised, the leader among them. Three
# are always up, so every request goes through, at worst after a change of leaders; who was away catches up.
title: HotStuff with successive crashes
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [hotstuff], hotstuff: { f: 1, timeout: 50ms }, handling: 2us }
  - group: client
    count: 1
    stack: [consensus_client]
    consensus_client: { ask: all, retry: 300ms }
    workload: { requests: 80, every: 100ms, payload: 100B }
outages:
  - { host: host-0, at: 1s, until: 2s }
  - { host: host-1, at: 3s, until: 4s }
  - { host: host-2, at: 5s, until: 6s }
  - { host: host-3, at: 7s, until: 8s }
stop_at: 20s
checks: [agreement, validity, integrity, total_order, certificates, accountability, belief, deadlock, { progress: { within: 3s } }]
