# A replica is off for five seconds. When it is back, the others have forgotten the slots that it has missed: it asks for
# their last stable checkpoint, takes over 10 MB of state, and follows from there. Then another one is off, so that the
# first must have caught up for anything to be decided.
title: a PBFT replica catches up by state transfer
seed: 7
platform: { star: { hosts: 6, latency: 500us, bandwidth: 1Gbps } }
crypto: { sign: 20us, verify: 50us }
agents:
  - { group: replica, count: 4, stack: [pbft], pbft: { checkpoint: 16, window: 48, state: 10MB }, handling: 2us }
  - { group: client, count: 2, stack: [consensus_client], workload: { requests: 200, every: 50ms, payload: 1KiB } }
outages:
  - { host: host-3, at: 1s, until: 6s }
  - { host: host-2, at: 8s }
heal_at: 8s
stop_at: 30s
checks: [agreement, validity, integrity, total_order, certificates, accountability, belief, deadlock, { progress: { within: 5s } }]
