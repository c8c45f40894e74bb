# The measurement of Mysticeti's authors: 49 validators that take turns among six AWS regions, with links of 10 Gbit/s. Each generates
# its share of 10,000 transactions a second, in bursts 100 ms apart. They measured a median of 365 ms. analysis/mysticeti_latency.py
# computes their statistic from this run.
title: Mysticeti, 49 validators in six regions
seed: 1
platform: { regions: { file: ../../platforms/data/aws_21_regions.csv, hosts: 9, bandwidth: 10Gbps } }
network: { transport: tcp }
crypto: { signatures: modelled }
agents:
  - group: validator
    count: 49
    stack: [mysticeti]
    mysticeti: { timeout: 1s, leaders_per_round: 2, batch_bytes: 4MiB }   # the authors' settings
    workload: { every: 4900us, burst: 20, phase: random, duration: 8s, payload: 512B }
    hosts: [
      us-east-1-0, us-east-2-0, eu-central-1-0, eu-west-2-0, eu-west-3-0, ap-northeast-1-0,
      us-east-1-1, us-east-2-1, eu-central-1-1, eu-west-2-1, eu-west-3-1, ap-northeast-1-1,
      us-east-1-2, us-east-2-2, eu-central-1-2, eu-west-2-2, eu-west-3-2, ap-northeast-1-2,
      us-east-1-3, us-east-2-3, eu-central-1-3, eu-west-2-3, eu-west-3-3, ap-northeast-1-3,
      us-east-1-4, us-east-2-4, eu-central-1-4, eu-west-2-4, eu-west-3-4, ap-northeast-1-4,
      us-east-1-5, us-east-2-5, eu-central-1-5, eu-west-2-5, eu-west-3-5, ap-northeast-1-5,
      us-east-1-6, us-east-2-6, eu-central-1-6, eu-west-2-6, eu-west-3-6, ap-northeast-1-6,
      us-east-1-7, us-east-2-7, eu-central-1-7, eu-west-2-7, eu-west-3-7, ap-northeast-1-7,
      us-east-1-8]
stop_at: 10s
checks: [agreement, total_order]
