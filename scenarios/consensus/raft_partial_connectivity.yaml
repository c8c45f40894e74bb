# Raft as the paper has it does not live with partial connectivity (the outage of a cloud provider in 2020, explained by
# Jensen, Howard and Mortier, "Examining Raft's behaviour during partial network failures", 2021). Replicas 0, 1 and 2 hear
# each other and are a majority, but 3 hears only 1, and 4 hears only 2, for ever:
#
#   3 -- 1 -- 2 -- 4
#         \  /
#          0
#
# Whoever leads, one of 3 and 4 does not hear it, starts a later term, and its neighbour has to go along: so leader after
# leader steps down. Requests wait for elections, and some take more than twice the 480 ms that they need under a lasting
# leader. The sister scenario raft_partial_connectivity_pre_vote.yaml differs in two options. This one must fail.
title: Raft without pre-vote keeps changing its leader
seed: 7
platform: { star: { hosts: 6, latency: 60ms } }
agents:
  - { group: replica, count: 5, stack: [raft], raft: { pre_vote: false, check_quorum: false } }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 20, every: 500ms, start: 10s } }
faults:
  - { link: partition, between: ["replica[3]", ["replica[0]", "replica[2]", "replica[4]"]] }
  - { link: partition, between: ["replica[4]", ["replica[0]", "replica[1]"]] }
stop_at: 90s
checks: [agreement, { progress: { within: 1s } }]
expect:
  verdict: fail
  because: terms are raised for ever, and no leader lasts
  checks: { agreement: pass, progress: fail }
