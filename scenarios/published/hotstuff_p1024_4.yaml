# HotStuff with requests and replies of 1 KiB, blocks of 400 and links of 1 ms and 10 Gibit/s. Two clients share 2 800
# requests under way. Published by Delphi-BFT: 200 kop/s and 14 ms simulated, 114.8 and 19.4 measured.
title: HotStuff, 1 KiB, n = 4
seed: 1
platform: { star: { hosts: 6, latency: 500us, bandwidth: 10737Mbps } }
crypto: { signatures: modelled }
agents:
  - { group: replica, count: 4, stack: [hotstuff], hotstuff: { batch: 400, proposals: digests, certificates: list, reply: 1KiB, timeout: 10s } }
  - { group: client, count: 2, stack: [consensus_client], consensus_client: { outstanding: 1400, ask: all, retry: 10s }, workload: { requests: 30000, every: 1us, payload: 1KiB } }
stop_at: 80ms
checks: [agreement, validity, integrity, certificates]
expect: { warnings: [shortened_workload] }   # the clients must not run out of requests
