title: one PBFT decision among 3,000 replicas with processing costs
seed: 1
platform: { star: { hosts: 3001, latency: 500us, spread: 100ns } }
crypto: { sign: 20us, verify: 50us }
agents:
  - { group: replica, count: 3000, stack: [pbft], handling: 2us }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 1 } }
