# Seven replicas in five regions of a public cloud, with published round-trip times: the quorum is as slow as the fifth
# replica that answers, not as the farthest.
title: PBFT in five regions
seed: 7
platform: { file: ../../platforms/wan_5_regions.xml }
crypto: { sign: 20us, verify: 50us }
agents:
  - group: replica
    count: 7
    stack: [pbft]
    handling: 2us
    hosts: [us-east-1-0, eu-north-1-0, ap-southeast-2-0, us-west-1-0, ap-northeast-1-0, us-east-1-1, eu-north-1-1]
  - group: client
    count: 2
    stack: [consensus_client]
    hosts: ["us-east-1-2", "ap-northeast-1-2"]
    workload: { requests: 20, every: 1s, payload: 512B }
stop_at: 1min
checks: [agreement, validity, integrity, total_order, certificates, accountability, belief, { progress: { within: 3s } }]
