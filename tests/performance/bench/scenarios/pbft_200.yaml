title: 200 replicas order ten requests
seed: 1
platform: { star: { hosts: 201, latency: 10ms } }
agents:
  - { group: replica, count: 200, stack: [pbft] }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 10, every: 500ms } }
stop_at: 6s
checks: [agreement, progress]
