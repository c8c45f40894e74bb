# Whatever it forgets, the three others decide without it.
title: a backup that omits some sent and received messages
seed: 7
platform: { star: { hosts: 5, latency: 500us, bandwidth: 1Gbps } }
crypto: { sign: 20us, verify: 50us }
agents:
  - { group: replica, count: 4, stack: [pbft], pbft: { f: 1 }, handling: 2us }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 50, every: 100ms, payload: 100B } }
faults:
  - { behaviour: omit, agents: "replica[3]", sends: 33%, receives: 33% }
stop_at: 10s
checks: [agreement, validity, integrity, { progress: { within: 1s } }]
