# Replica 2 is heard and hears nobody, for ever. It asks for one election after the other; were the others to join each of them, no
# leader would last until a request is through. With pre-votes it has to ask first whether it could win, and never hears that
# it could. Viewstamped Replication has the same livelock.
title: a replica that receives nothing keeps starting elections
seed: 7
platform: { star: { hosts: 4, latency: 60ms } }
agents:
  - { group: replica, count: 3, stack: [raft], raft: { pre_vote: true } }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 20, every: 500ms, start: 10s } }
faults:
  - { link: partition, senders: replica, receivers: "replica[2]" }
stop_at: 90s
checks: [agreement, validity, integrity, total_order, { progress: { within: 2s } }]
