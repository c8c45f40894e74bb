# The base of the comparison: 10 replicas in 5 regions over TCP, and 10 clients with Poisson arrivals beside them. Narrow links and
# large requests keep saturation cheap to simulate. Connections stay warm, and the first 5 s are left out as warm-up.
title: Byzantine consensus on a WAN over TCP
seed: 1
platform:
  regions:
    file: ../../platforms/data/aws_21_regions.csv
    hosts: 4
    bandwidth: 50Mbps
network: { transport: tcp, idle_restart: false }
crypto: { sign: 20us, verify: 50us }
agents:
  - group: replica
    count: 10
    stack: [pbft]
    handling: 5us
    hosts: [us-east-1, eu-north-1, ap-southeast-2, us-west-1, ap-northeast-1]
  - group: client
    count: 10
    stack: [consensus_client]
    consensus_client: { retry: 2s }
    hosts: [us-east-1, eu-north-1, ap-southeast-2, us-west-1, ap-northeast-1]
    workload: { arrivals: poisson, every: 1s, duration: 45s, payload: 8kB }
over_time: { every: 1s, after: 5s }
stop_at: 2min
checks: [agreement]
