# Answers to questions take 120 ms, and after 100 ms the client has its question ordered as a request.
title: a client that does not wait for answers
seed: 7
platform: { star: { hosts: 5, latency: 30ms } }
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - group: client
    count: 1
    stack: [consensus_client]
    consensus_client: { read_only: 50%, retry: 100ms, closed_loop: true }
    workload: { requests: 20 }
stop_at: 30s
checks: [agreement, validity, integrity, belief, { progress: { within: 2s } }]
