title: SWIM beside Raft, whose leader crashes
seed: 1
platform: { star: { hosts: 6, latency: 500us } }
agents:
  - { group: replica, count: 5, stack: [swim_layer, raft] }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 50, every: 200ms } }
faults:
  - { behaviour: crash, agents: "replica[leader]", at: 3s }
stop_at: 30s
checks: [agreement, { progress: { within: 10s } }, { failure_detection: { within: 20s } }, membership_accuracy]
