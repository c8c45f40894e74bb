# Five members, of whom one may lie: the honest four are split in the middle, and neither half with the liar is a quorum.
title: an origin with two values
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - { group: member, count: 5, stack: [bracha], workload: { requests: 4 } }
faults:
  - { behaviour: two_faced_origin, agents: "member[4]" }
stop_at: 3s
checks: [reliable_broadcast]
