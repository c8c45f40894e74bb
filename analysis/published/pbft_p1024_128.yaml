# PBFT with requests and replies of 1 KiB, batches of 400 or what has come in 10 ms, and links of 1 ms and 10 Gibit/s. Two
# clients share 800 requests under way. Published by Delphi-BFT for Themis: 9.35 kop/s and 89.5 ms simulated.
title: PBFT, 1 KiB, n = 128
seed: 1
platform: { star: { hosts: 130, latency: 500us, bandwidth: 10737Mbps } }
crypto: { signatures: modelled }
agents:
  - group: replica
    count: 128
    stack: [pbft]
    pbft: { batch: 400, batch_delay: 10ms, reply: 1KiB, view_timeout: 10s, resend: 10s, certificates: list, new_view: full }
  - { group: client, count: 2, stack: [consensus_client], consensus_client: { outstanding: 400, retry: 10s }, workload: { requests: 10000, every: 1us, payload: 1KiB } }
stop_at: 600ms
checks: [agreement, validity]
