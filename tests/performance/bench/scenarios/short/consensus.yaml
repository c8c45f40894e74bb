title: four replicas order 100 requests
seed: 1
platform: { star: { hosts: 5 } }
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 100, rate: 100/s, arrivals: poisson } }
stop_at: 10h
checks: [agreement, validity, integrity, progress]
