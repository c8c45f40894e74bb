# A replica is down for longer than its peers keep their blocks. They refer it to a snapshot, from which it continues.
# While it is down, its turns as the leader time out, and the waiting requests are so large that they are announced
# instead of repeated.
title: a HotStuff replica catches up from a snapshot
seed: 1
agents:
  - { group: replica, count: 4, stack: [hotstuff], hotstuff: { history: 8 } }
  - { group: client, stack: [consensus_client], workload: { requests: 60, every: 100ms, payload: 100kB } }
faults:
  - { behaviour: crash_recover, agents: "replica[3]", at: 100ms, until: 4s }
stop_at: 20s
checks: [agreement, integrity, total_order, certificates, { progress: { within: 5s } }]
expect:
  values: { metrics.messages_by_kind.state_content: 1, metrics.messages_by_kind.request_notice: 18 }
