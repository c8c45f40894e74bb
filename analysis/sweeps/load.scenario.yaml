# The base of the load study: 7 replicas in 5 regions, and one client with Poisson arrivals in each region.
# No timer is set. The workload starts after Raft's first election, and its first 5 s are left out as warm-up.
title: consensus on a WAN under Poisson load
seed: 1
platform: { file: ../../platforms/wan_5_regions.xml }
crypto: { sign: 20us, verify: 50us }
agents:
  - group: replica
    count: 7
    stack: [pbft]
    handling: 5us
    hosts: [us-east-1-0, eu-north-1-0, ap-southeast-2-0, us-west-1-0, ap-northeast-1-0, us-east-1-1, eu-north-1-1]
  - group: client
    count: 5
    stack: [consensus_client]
    hosts: [us-east-1-2, eu-north-1-2, ap-southeast-2-2, us-west-1-2, ap-northeast-1-2]
    workload: { arrivals: poisson, every: 50ms, start: 30s, duration: 25s, payload: 20kB }
over_time: { every: 1s, after: 35s }
stop_at: 55s
checks: [agreement]
