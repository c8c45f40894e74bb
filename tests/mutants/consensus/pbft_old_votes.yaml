# A vote of view 0 is three seconds late. Its voter has been cut off meanwhile, so in view 1 it has voted for nothing.
# Without commits view 0 could decide nothing, and replica 2 is slow, so that there is time to take the old vote for a
# new one.
title: a vote that arrives in the next view
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [pbft], pbft: { view_timeout: 2s, resend: 1s } }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 1 } }
faults:
  - { link: loss, kinds: [commit], until: 2500ms }
  - { link: slow, by: 2700ms, senders: "replica[3]", kinds: [prepare] }
  - { link: slow, by: 500ms, senders: "replica[2]" }
outages:
  - { host: host-3, at: 100ms }
heal_at: 3s
stop_at: 10s
checks: [agreement, validity, integrity, certificates]
