# Its votes claim to be replica 0's, 1's or 2's. Nobody counts them, not even for replica 3 itself.
title: a backup that forges the signatures of others
seed: 7
platform: { star: { hosts: 5, latency: 500us, bandwidth: 1Gbps } }
crypto: { sign: 20us, verify: 50us }
agents:
  - { group: replica, count: 4, stack: [pbft], pbft: { f: 1 }, handling: 2us }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 50, every: 100ms, payload: 100B } }
faults:
  - { behaviour: forge_signature, agents: "replica[3]" }
stop_at: 10s
checks: [agreement, validity, integrity, { progress: { within: 1s } }]
