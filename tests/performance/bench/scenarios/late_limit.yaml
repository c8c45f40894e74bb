title: 500 PBFT replicas under TCP, with a limit long after the only decision
platform: { star: { latency: 10ms } }
network: { transport: tcp }
agents:
  - { group: replica, count: 500, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { requests: 1 } }
faults:
  - { link: bandwidth, limit: 100Mbps, from: 5s, until: 6s }
expect: { warnings: [fault_after_work] }
