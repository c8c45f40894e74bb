# Seven replicas in five regions of a public cloud. Each of the seven delays of a decision is a way between two regions, so HotStuff
# pays for its few messages with time.
title: chained HotStuff in five regions
seed: 7
platform: { file: ../../platforms/wan_5_regions.xml }
crypto: { sign: 20us, verify: 50us }
agents:
  - group: replica
    count: 7
    stack: [hotstuff]
    handling: 2us
    hosts: [us-east-1-0, eu-north-1-0, ap-southeast-2-0, us-west-1-0, ap-northeast-1-0, us-east-1-1, eu-north-1-1]
  - group: client
    count: 2
    stack: [consensus_client]
    consensus_client: { ask: all, retry: 4s }
    hosts: ["us-east-1-2", "ap-northeast-1-2"]
    workload: { requests: 20, every: 2s, payload: 512B }
stop_at: 2min
checks: [agreement, validity, integrity, { progress: { within: 6s } }]
