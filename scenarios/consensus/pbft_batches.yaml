# Forty clients ask at once, again and again. Four slots are under way at most, so what comes meanwhile travels in batches
# of up to sixteen, and a vote costs as much for sixteen requests as for one.
title: PBFT with batching and pipelining
seed: 7
platform: { star: { hosts: 44, latency: 500us, spread: 1us } }
crypto: { sign: 20us, verify: 50us }
agents:
  - { group: replica, count: 4, stack: [pbft], pbft: { batch: 16, batch_delay: 1ms, pipeline: 4, checkpoint: 16, window: 64 }, handling: 2us }
  - { group: client, count: 40, stack: [consensus_client], workload: { requests: 20, every: 5ms, payload: 100B } }
stop_at: 10s
checks: [agreement, validity, integrity, total_order, certificates, accountability, belief, { progress: { within: 1s } }]
