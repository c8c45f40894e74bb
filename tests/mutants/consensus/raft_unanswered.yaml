# For a second the leader's entries reach the others and no answer comes back. So it steps down with requests that everyone has and
# nobody has committed, the clients ask again, and the next leader gives them a second place.
title: a leader that hears no answers
seed: 7
platform: { star: { hosts: 9, latency: 5ms } }
agents:
  - { group: replica, count: 5, stack: [raft], raft: { check_quorum: true } }
  - group: client
    count: 4
    stack: [consensus_client]
    consensus_client: { ask: all, retry: 20ms }
    workload: { requests: 20, start: 1s, every: 20ms }
faults:
  - { link: loss, probability: 100%, kinds: [append_entries_reply], from: 1100ms, until: 2s }
heal_at: 2s
stop_at: 5s
checks: [agreement, validity, integrity, { progress: { within: 1s } }]
