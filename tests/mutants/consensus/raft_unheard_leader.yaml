# Replica 0 leads, as nobody hears the others when they want to. Then replica 1 does not hear it any more, while replica 2 hears both.
# Replica 1 lacks nothing yet and so could win; but replica 2 hears the leader and must say no. If it says yes, the client asks a
# leader that is none, and has to ask again.
title: a leader that one replica does not hear
seed: 7
platform: { star: { hosts: 4, latency: 500us } }
agents:
  - { group: replica, count: 3, stack: [raft], raft: { pre_vote: true } }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 10, start: 3s, every: 100ms } }
faults:
  - { link: loss, probability: 100%, kinds: [request_vote], senders: "replica[1..2]", until: 2s }
  - { link: partition, between: ["replica[0]", "replica[1]"], from: 2s, until: 10s }
stop_at: 10s
checks: [agreement, validity, integrity, { progress: { within: 500ms } }]
