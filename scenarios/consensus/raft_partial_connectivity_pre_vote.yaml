# Raft with pre-vote and check-quorum in the network of raft_partial_connectivity.yaml:
#
#   3 -- 1 -- 2 -- 4
#         \  /
#          0
#
# Replicas 3 and 4 still hear no leader, or not always, but before they start a term they ask, and their neighbours have just
# heard one: no. The leader stays, and the majority around it serves its client.
title: Raft with pre-vote keeps its leader
seed: 7
platform: { star: { hosts: 6, latency: 60ms } }
agents:
  - { group: replica, count: 5, stack: [raft], raft: { pre_vote: true, check_quorum: true } }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 20, every: 500ms, start: 10s } }
faults:
  - { link: partition, between: ["replica[3]", ["replica[0]", "replica[2]", "replica[4]"]] }
  - { link: partition, between: ["replica[4]", ["replica[0]", "replica[1]"]] }
stop_at: 90s
checks: [agreement, validity, integrity, { progress: { within: 1s } }]
