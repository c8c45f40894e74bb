title: 500 PBFT replicas with 20 partitions in a row
platform: { star: { latency: 10ms } }
agents:
  - { group: replica, count: 500, stack: [pbft] }
  - { group: client, stack: [consensus_client], workload: { requests: 5, every: 1s } }
faults:
  - { link: partition, agents: replica, count: 5%, from: 500ms, until: 650ms }
  - { link: partition, agents: replica, count: 5%, from: 700ms, until: 850ms }
  - { link: partition, agents: replica, count: 5%, from: 900ms, until: 1050ms }
  - { link: partition, agents: replica, count: 5%, from: 1100ms, until: 1250ms }
  - { link: partition, agents: replica, count: 5%, from: 1300ms, until: 1450ms }
  - { link: partition, agents: replica, count: 5%, from: 1500ms, until: 1650ms }
  - { link: partition, agents: replica, count: 5%, from: 1700ms, until: 1850ms }
  - { link: partition, agents: replica, count: 5%, from: 1900ms, until: 2050ms }
  - { link: partition, agents: replica, count: 5%, from: 2100ms, until: 2250ms }
  - { link: partition, agents: replica, count: 5%, from: 2300ms, until: 2450ms }
  - { link: partition, agents: replica, count: 5%, from: 2500ms, until: 2650ms }
  - { link: partition, agents: replica, count: 5%, from: 2700ms, until: 2850ms }
  - { link: partition, agents: replica, count: 5%, from: 2900ms, until: 3050ms }
  - { link: partition, agents: replica, count: 5%, from: 3100ms, until: 3250ms }
  - { link: partition, agents: replica, count: 5%, from: 3300ms, until: 3450ms }
  - { link: partition, agents: replica, count: 5%, from: 3500ms, until: 3650ms }
  - { link: partition, agents: replica, count: 5%, from: 3700ms, until: 3850ms }
  - { link: partition, agents: replica, count: 5%, from: 3900ms, until: 4050ms }
  - { link: partition, agents: replica, count: 5%, from: 4100ms, until: 4250ms }
  - { link: partition, agents: replica, count: 5%, from: 4300ms, until: 4450ms }
expect: { warnings: [fault_after_work, idle_link_fault] }  # The row measures faults that are not in force.
