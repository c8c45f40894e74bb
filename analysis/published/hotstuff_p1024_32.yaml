# HotStuff with requests and replies of 1 KiB, blocks of 400 and links of 1 ms and 10 Gibit/s. Two clients share 2 800
# requests under way. Published by Delphi-BFT: 75.8 kop/s and 37.1 ms simulated, 61.4 and 39.3 measured.
title: HotStuff, 1 KiB, n = 32
seed: 1
platform: { star: { hosts: 34, latency: 500us, bandwidth: 10737Mbps } }
crypto: { signatures: modelled }
agents:
  - { group: replica, count: 32, stack: [hotstuff], hotstuff: { batch: 400, proposals: digests, certificates: list, reply: 1KiB, timeout: 10s } }
  - { group: client, count: 2, stack: [consensus_client], consensus_client: { outstanding: 1400, ask: all, retry: 10s }, workload: { requests: 60000, every: 1us, payload: 1KiB } }
stop_at: 500ms
checks: [agreement, validity]
