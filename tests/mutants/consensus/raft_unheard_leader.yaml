# Replica 0 leads. Then replica 1 does not hear it any more, while replica 2 hears both. Replica 1 lacks nothing yet and so could win,
# but replica 2 hears the leader and must say no. If it says yes, replica 0 is deposed, and the client reaches no other replica.
title: a leader that one replica does not hear
seed: 7
platform: { star: { hosts: 4, latency: 500us } }
agents:
  - { group: replica, count: 3, stack: [raft], raft: { pre_vote: true, first_leader: 0 } }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 10, start: 3s, every: 100ms } }
faults:
  - { link: partition, between: ["replica[0]", "replica[1]"], from: 2s, until: 10s }
  - { link: partition, between: [client, "replica[1..2]"], from: 2s, until: 10s }
stop_at: 10s
checks: [agreement, validity, integrity, { progress: { within: 500ms } }]
