# 1,000 PBFT replicas in 21 regions, of which 100 are Byzantine. The primary crashes after the first request. No timer is set.
title: 1,000 PBFT replicas replace a crashed primary
seed: 1
platform: { file: ../../platforms/wan_21_regions.xml }
crypto: { signatures: modelled, sign: 20us, verify: 50us }
agents:
  - { group: replica, count: 1000, stack: [pbft], handling: 2us }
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
  - { behaviour: forge_view_change, agents: "replica[800..819]", forgery: proof }
  - { behaviour: crash, agents: "replica[0]", at: 2500ms }
stop_at: 60s
checks: [agreement, validity, integrity, total_order, certificates, accountability, belief, { progress: { within: 30s } }]
expect: { warnings: [] }
