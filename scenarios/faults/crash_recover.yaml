# Replica 3 is down for two seconds and has then forgotten everything, its votes included. The normal case of PBFT has
# no state transfer: it can vote again on what comes, but executes nothing more, for it lacks what came before.
title: a backup that restarts without state
seed: 7
platform: { star: { hosts: 5, latency: 500us, bandwidth: 1Gbps } }
crypto: { sign: 20us, verify: 50us }
agents:
  - { group: replica, count: 4, stack: [pbft], pbft: { f: 1 }, handling: 2us }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 50, every: 100ms, payload: 100B } }
faults:
  - { behaviour: crash_recover, agents: "replica[3]", at: 1s, until: 3s, state: lost }
stop_at: 10s
checks: [agreement, validity, integrity, { progress: { within: 1s } }]
