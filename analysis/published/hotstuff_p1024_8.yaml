# HotStuff with requests and replies of 1 KiB, blocks of 400 and links of 1 ms and 10 Gibit/s. Two clients share 2 800
# requests under way. Published by Delphi-BFT: 200 kop/s and 14 ms simulated, 118.9 and 19.9 measured.
title: HotStuff, 1 KiB, n = 8
seed: 1
platform: { star: { hosts: 10, latency: 500us, bandwidth: 10737Mbps } }
crypto: { signatures: modelled }
agents:
  - { group: replica, count: 8, stack: [hotstuff], hotstuff: { batch: 400, proposals: digests, certificates: list, reply: 1KiB, timeout: 10s } }
  - { group: client, count: 2, stack: [consensus_client], consensus_client: { outstanding: 1400, ask: all, retry: 10s }, workload: { requests: 95000, every: 1us, payload: 1KiB } }
stop_at: 300ms
checks: [agreement, validity, integrity, certificates]
