# PBFT with requests and replies of 1 KiB, batches of 400 or what has come in 10 ms, and links of 1 ms and 10 Gibit/s. Two
# clients share 800 requests under way. Published by Delphi-BFT for Themis: 36 kop/s and 22.3 ms simulated.
title: PBFT, 1 KiB, n = 32
seed: 1
platform: { star: { hosts: 34, latency: 500us, bandwidth: 10737Mbps } }
crypto: { signatures: modelled }
agents:
  - group: replica
    count: 32
    stack: [pbft]
    pbft: { batch: 400, batch_delay: 10ms, reply: 1KiB, view_timeout: 10s, resend: 10s, certificates: list, new_view: full }
  - { group: client, count: 2, stack: [consensus_client], consensus_client: { outstanding: 400, retry: 10s }, workload: { requests: 35000, every: 1us, payload: 1KiB } }
stop_at: 500ms
checks: [agreement, validity]
