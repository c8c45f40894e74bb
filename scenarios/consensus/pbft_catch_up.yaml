# A backup is down for two seconds and misses far more slots than a status repairs. It fetches the decisions from all
# peers and the batches from one, under message loss. When an answer does not come, it turns to the next peer.
title: a PBFT replica replays the log of its peers
seed: 1
agents:
  - { group: replica, count: 7, stack: [pbft] }
  - { group: client, count: 2, stack: [consensus_client], workload: { requests: 50, every: 60ms } }
faults:
  - { behaviour: crash_recover, agents: "replica[3]", at: 100ms, until: 2s }
  - { behaviour: crash, agents: "replica[4]", at: 1500ms }
  - { link: loss, probability: 20%, receivers: "replica[3]" }
stop_at: 20s
checks: [agreement, integrity, total_order, certificates, catch_up, { progress: { within: 10s } }]
expect:
  values: { metrics.messages_by_kind.batch_fetch: 10, metrics.messages_by_kind.batches: 9, outcome.consensus.highest_view: 0 }
