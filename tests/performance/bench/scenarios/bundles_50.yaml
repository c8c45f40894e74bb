# 50 HotStuff replicas in five regions order 100,000 transactions a second for 16 s. The links are fast enough for a leader to send
# them all.
title: HotStuff with 50 replicas and 1.6 million transactions in bundles
platform: { regions: { file: ../../../../platforms/data/aws_21_regions.csv, hosts: 20, bandwidth: 100Gbps } }
agents:
  - group: replica
    count: 50
    stack: [hotstuff]
    hosts: [us-east-1, eu-north-1, ap-southeast-2, us-west-1, ap-northeast-1]
  - group: client
    count: 50
    stack: [consensus_client]
    consensus_client: { bundle: { wait: 200ms } }
    hosts: [us-east-1, eu-north-1, ap-southeast-2, us-west-1, ap-northeast-1]
    workload: { rate: 100000/s, duration: 16s, payload: 512B }
strict: true
