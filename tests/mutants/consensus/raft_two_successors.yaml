# Replica 0 leads, as nobody hears the others when they want to. It is cut off with a client and appends fifty requests that it can
# never commit. The others commit ten at the same places of their logs; then they are all apart for a while, and the leader that
# they have afterwards knows of replica 0 no more than its own last place, where that has something else.
title: a leader and two successors
seed: 7
platform: { star: { hosts: 7, latency: 500us } }
agents:
  - { group: replica, count: 5, stack: [raft], raft: { pre_vote: true, check_quorum: true } }
  - group: client
    count: 2
    stack: [consensus_client]
    consensus_client: { outstanding: 50, retry: 200ms }
    workload: { requests: 50, start: 2s, every: 1ms }
faults:
  - { link: loss, probability: 100%, kinds: [request_vote], senders: "replica[1..4]", until: 2s }
  - { link: partition, between: [["replica[0]", "client[0]"], ["replica[1..4]", "client[1]"]], from: 2s, until: 6s }
  - { link: partition, between: ["replica[1]", "replica[2]", "replica[3]", "replica[4]"], from: 4s, until: 5s }
heal_at: 6s
stop_at: 10s
checks: [agreement, validity, integrity, { progress: { within: 2s } }]
