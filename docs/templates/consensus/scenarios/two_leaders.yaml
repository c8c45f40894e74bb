# The leader runs as two instances with one identity and key, and each client reaches one of them. Each slot therefore
# has two valid proposals. One gets a quorum, and the replicas that received the other one stall.
title: a leader that equivocates
seed: 7
platform: { star: { latency: 500us, bandwidth: 1Gbps } }
crypto: { sign: 20us, verify: 50us }
agents:
  - { group: replica, count: 4, stack: [unison], handling: 2us }
  - { group: client, count: 2, stack: [consensus_client], workload: { requests: 20, every: 100ms, payload: 100B } }
faults:
  - { behaviour: twins, agents: "replica[0]" }
stop_at: 10s
promised_checks: false
checks: [agreement, validity, integrity]
expect: { verdict: pass, warnings: [incomplete_work] }
