# The smallest PBFT: four replicas bear one Byzantine one. Nothing goes wrong here: one client asks fifty times, every
# request is ordered by three phases of messages, and four checkers watch.
title: PBFT with four replicas
seed: 7

# Five hosts around one switch: any two are 1 ms apart.
platform: { star: { hosts: 5, latency: 500us, bandwidth: 1Gbps } }

# What signing and verifying take on the simulated machines (Ed25519, about what libsodium needs on one core).
crypto: { signatures: ed25519, sign: 20us, verify: 50us }

agents:
  - { group: replica, count: 4, stack: [pbft], pbft: { f: 1 }, handling: 2us }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 50, every: 100ms, payload: 100B } }

stop_at: 10s
checks: [agreement, validity, integrity, total_order, certificates, accountability, belief, { progress: { within: 1s } }]
