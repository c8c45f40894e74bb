# The primary crashes, and the backups replace it with a NEW-VIEW that names the view changes by digest. Some of those
# are lost, so they are fetched. Then the backups lose power, and restart from their disks in the new view.
title: PBFT restarts from its disks after a view change
seed: 1
agents:
  - { group: replica, count: 4, stack: [pbft], disk: { sync: 1ms } }
  - { group: client, stack: [consensus_client], workload: { requests: 20, every: 400ms } }
faults:
  - { behaviour: crash, agents: "replica[0]", at: 500ms }
  - { link: partition, senders: "replica[2]", receivers: "replica[3]", from: 1s, until: 5s }
  - { behaviour: power_failure, agents: "replica[1..3]", at: 6s, lasts: 200ms }
stop_at: 30s
checks: [durability, agreement, integrity, total_order, certificates, accountability, { progress: { within: 10s } }]
expect:
  values: { metrics.messages_by_kind.view_changes: 2, outcome.consensus.highest_view: 1 }
