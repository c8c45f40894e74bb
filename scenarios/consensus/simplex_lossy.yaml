# Until second 5 a tenth of all messages is lost, some arrive twice or late, and for two seconds a replica is cut off. After that
# every request completes within three seconds.
title: Simplex on unreliable links
seed: 7
platform: { star: { hosts: 10, latency: 500us, bandwidth: 1Gbps } }
crypto: { signatures: modelled, sign: 20us, verify: 50us }
agents:
  - { group: replica, count: 7, stack: [simplex], simplex: { timeout: 50ms, timeout_max: 1s }, handling: 2us }
  - group: client
    count: 3
    stack: [consensus_client]
    consensus_client: { ask: all, retry: 500ms }
    workload: { requests: 15, every: 400ms, payload: 100B }
faults:
  - { link: loss, probability: 10%, until: 5s }
  - { link: duplicate, probability: 5%, until: 5s }
  - { link: jitter, mean: 2ms, distribution: exponential, until: 5s }
  - { link: partition, between: ["replica[3]", "replica[4..6]"], from: 1s, until: 3s }
heal_at: 5s
stop_at: 20s
checks: [agreement, validity, integrity, nullification, { progress: { within: 3s } }]
