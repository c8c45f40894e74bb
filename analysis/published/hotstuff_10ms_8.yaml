# HotStuff with empty requests, blocks of 400 and 10 ms +- 1 ms between replicas. Two clients, 1 ms away, share 1 600 requests
# under way. Published by Delphi-BFT: 20 kop/s and 80 ms simulated, 18.78 and 85.7 measured.
title: HotStuff, 10 ms, n = 8
seed: 1
platform: { star: { hosts: 10, latency: 500us, bandwidth: 10737Mbps } }
crypto: { signatures: modelled }
agents:
  - { group: replica, count: 8, stack: [hotstuff], hotstuff: { batch: 400, proposals: digests, certificates: list, timeout: 10s } }
  - { group: client, count: 2, stack: [consensus_client], consensus_client: { outstanding: 800, ask: all, retry: 10s }, workload: { requests: 35000, every: 1us } }
faults:
  - { link: slow, between: [replica, replica], by: 8ms }
  - { link: jitter, between: [replica, replica], mean: 1ms }
stop_at: 1s
checks: [agreement, validity, integrity, certificates]
