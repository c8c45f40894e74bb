# HotStuff with empty requests, blocks of 400 and 10 ms +- 1 ms between replicas. Two clients, 1 ms away, share 1 600 requests
# under way. Published by Delphi-BFT: 20 kop/s and 80 ms simulated, 19.17 and 84.2 measured.
title: HotStuff, 10 ms, n = 4
seed: 1
platform: { star: { hosts: 6, latency: 500us, bandwidth: 10737Mbps } }
crypto: { signatures: modelled }
agents:
  - { group: replica, count: 4, stack: [hotstuff], hotstuff: { batch: 400, proposals: digests, certificates: list, timeout: 10s } }
  - { group: client, count: 2, stack: [consensus_client], consensus_client: { outstanding: 800, ask: all, retry: 10s }, workload: { requests: 35000, every: 1us } }
faults:
  - { link: slow, between: [replica, replica], by: 8ms }
  - { link: jitter, between: [replica, replica], mean: 1ms }
stop_at: 1s
checks: [agreement, validity, integrity, certificates]
expect: { warnings: [shortened_workload] }   # the clients must not run out of requests
