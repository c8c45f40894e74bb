# What the sweeps of consensus start from: replicas around one switch, and clients that ask them all. Signatures are tokens
# that cost what real ones do. Every agent has a host of its own; hosts beyond that stand idle.
title: replicas that agree on the requests of clients
seed: 1
platform: { star: { hosts: 300, latency: 500us, bandwidth: 1Gbps } }
crypto: { sign: 20us, verify: 50us }
agents:
  - { group: replica, count: 4, stack: [pbft], handling: 2us }
  - group: client
    count: 1
    stack: [consensus_client]
    consensus_client: { ask: all, retry: 1min }
    workload: { requests: 20, every: 500ms, payload: 100B }
faults: [ { link: jitter, distribution: uniform, mean: 100us } ]   # so that repetitions differ
stop_at: 1min
checks: [agreement, validity, integrity, progress]
