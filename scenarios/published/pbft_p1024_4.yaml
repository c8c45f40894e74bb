# PBFT with requests and replies of 1 KiB, batches of 400 or what has come in 10 ms, and links of 1 ms and 10 Gibit/s. Two
# clients share 2 800 requests under way. Published by Delphi-BFT for Themis: 293 kop/s and 9 ms simulated.
title: PBFT, 1 KiB, n = 4
seed: 1
platform: { star: { hosts: 6, latency: 500us, bandwidth: 10737Mbps } }
crypto: { signatures: modelled }
agents:
  - group: replica
    count: 4
    stack: [pbft]
    pbft: { batch: 400, batch_delay: 10ms, reply: 1KiB, view_timeout: 10s, resend: 10s, certificates: list, new_view: full }
  - { group: client, count: 2, stack: [consensus_client], consensus_client: { outstanding: 1400, retry: 10s }, workload: { requests: 30000, every: 1us, payload: 1KiB } }
stop_at: 60ms
checks: [agreement, validity, integrity, certificates]
expect: { warnings: [shortened_workload] }   # the clients must not run out of requests
