# 100 validators in 21 regions order 100,000 transactions a second for 10 s. Each generates its share, as in the authors' measurements.
title: Mysticeti with 100 validators and a million transactions
seed: 1
platform: { regions: { file: ../../../../platforms/data/aws_21_regions.csv, hosts: 5, bandwidth: 10Gbps } }
crypto: { sign: 20us, verify: 50us }
agents:
  - group: validator
    count: 100
    stack: [mysticeti]
    workload: { arrivals: poisson, every: 1ms, duration: 10s, payload: 512B }
strict: true
