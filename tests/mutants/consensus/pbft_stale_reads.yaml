# Two replicas are late to hear commits, and two are far from the second client. So the first answers to what it reads
# are from before the writes of the first client.
title: reads from replicas that are behind
seed: 7
platform: { star: { hosts: 6, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [pbft] }
  - { group: writer, count: 1, stack: [consensus_client], consensus_client: { quorum_replies: true }, workload: { requests: 20, every: 50ms } }
  - group: reader
    count: 1
    stack: [consensus_client]
    consensus_client: { read_only: 100% }
    workload: { requests: 20, every: 50ms, start: 30ms }
faults:
  - { link: slow, by: 40ms, kinds: [commit], receivers: "replica[2..3]" }
  - { link: slow, by: 10ms, senders: "replica[0..1]", receivers: "reader[0]" }
stop_at: 10s
checks: [agreement, validity, integrity, belief]
