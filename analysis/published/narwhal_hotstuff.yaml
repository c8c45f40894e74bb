# The testbed of Narwhal's authors: HotStuff orders the digests of bundles that a worker of each replica has spread. They measured 129,000
# transactions per second at this load. analysis/narwhal.py varies the load and the size.
title: Narwhal-HotStuff, 20 replicas in five regions, beyond the knee
platform:
  regions:
    file: ../../platforms/data/aws_21_regions.csv
    names: [us-east-1, eu-north-1, ap-southeast-2, us-west-1, ap-northeast-1]
    bandwidth: 10Gbps
network: { transport: tcp, send_buffer: 1700kB }   # fitted to the peak of 4 replicas
agents:
  - { group: replica, count: 20, stack: [hotstuff], hotstuff: { reign: 1, timeout: 5s } }
  - group: client
    count: 20
    stack: [consensus_client]
    consensus_client: { mempool: true, bundle: { bytes: 500kB, wait: 200ms } }
    handling_per_mb: 14500us   # fitted to the peak of 20 replicas
    workload: { rate: 150000/s, duration: 24s, payload: 512B }
over_time: { every: 1s, after: 12s }
stop_at: 24s
promised_checks: false   # they would take much of the time
checks: [agreement, availability]
