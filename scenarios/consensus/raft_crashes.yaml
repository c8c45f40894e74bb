# Two of five replicas are off at a time, among them whoever leads, and all come back with what they had on disk. A majority
# is always up, so every request goes through, at worst after an election and the client's patience of half a second.
title: Raft with successive crashes
seed: 7
platform: { star: { hosts: 6, latency: 500us } }
agents:
  - { group: replica, count: 5, stack: [raft], raft: { f: 2 }, handling: 2us }
  - group: client
    count: 1
    stack: [consensus_client]
    consensus_client: { retry: 500ms }
    workload: { requests: 100, every: 100ms, payload: 100B }
outages:
  - { host: host-0, at: 1s, until: 3s }
  - { host: host-1, at: 2s, until: 4s }
  - { host: host-2, at: 4s, until: 6s }
  - { host: host-3, at: 5s, until: 7s }
  - { host: host-4, at: 7s, until: 9s }
  - { host: host-0, at: 8s, until: 10s }
stop_at: 20s
checks: [agreement, validity, integrity, { progress: { within: 2s } }]
