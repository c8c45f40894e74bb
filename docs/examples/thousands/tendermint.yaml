# 1,000 Tendermint replicas in 21 regions, of which 100 are Byzantine. The proposer of the second height crashes. No timer is set.
title: 1,000 Tendermint replicas pass over a crashed proposer
seed: 1
platform: { file: platforms/wan_21_regions.xml }
crypto: { signatures: modelled, sign: 20us, verify: 50us }
agents:
  - { group: replica, count: 1000, stack: [tendermint], handling: 2us }
  - group: client
    count: 1
    stack: [consensus_client]
    hosts: [eu-west-1-1]
    handling: 2us
    workload: { requests: 3, every: 3s, payload: 512B }
faults:
  - { link: loss, probability: 1% }
  - { link: jitter, mean: 5ms }   # reorders messages
  - { behaviour: silent, agents: "replica[100..139]" }
  - { behaviour: equivocate, agents: "replica[400..419]" }
  - { behaviour: withhold_votes, agents: "replica[600..619]" }
  - { behaviour: late_votes, agents: "replica[800..819]" }
  - { behaviour: crash, agents: "replica[2]", at: 2500ms }
