# A vote at the edge of the timeout: replica 3 holds its votes back until 5 ms before its view timeout would fire. The
# others are a quorum without it, and what comes late must do no harm.
title: PBFT with votes just before the timeout
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [pbft], pbft: { f: 1 }, handling: 2us }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 20, every: 100ms } }
faults:
  - { behaviour: late_votes, agents: "replica[3]", margin: 5ms }
stop_at: 10s
checks: [agreement, validity, integrity, total_order, certificates, accountability, belief, { progress: { within: 2s } }]
