# 1,000 Raft replicas in 21 regions. First 100 of them crash, then the leader. No timer is set.
title: 1,000 Raft replicas elect a new leader
seed: 1
platform: { file: platforms/wan_21_regions.xml }
crypto: { signatures: modelled, sign: 20us, verify: 50us }
agents:
  - { group: replica, count: 1000, stack: [raft], handling: 2us }
  - group: client
    count: 1
    stack: [consensus_client]
    hosts: [eu-west-1-1]
    handling: 2us
    workload: { requests: 20, every: 1s, payload: 512B }
faults:
  - { link: loss, probability: 1% }
  - { link: jitter, mean: 5ms }   # reorders messages
  - { behaviour: crash, agents: "replica[100..199]", at: 4s }
  - { behaviour: crash, agents: "replica[leader]", at: 10s }
