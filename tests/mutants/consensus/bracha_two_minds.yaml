# Five members, of whom one may lie. It says `one` to members 0 and 1 and `other` to 2 and 3, and 3 ms later it tells member 1
# `other` and member 2 `one`. What these two echo at first is late for the opposite half, so that a second echo would overtake it:
# each half would count three honest echoes and the liar's for its own value.
title: an origin that changes its mind
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - { group: member, count: 5, stack: [bracha], workload: { requests: 2, start: 1s, every: 1s } }
faults:
  - { behaviour: changing_origin, agents: "member[4]" }
  - { link: slow, kinds: [bracha_echo], senders: "member[1]", receivers: "member[2..3]", by: 20ms, until: 1003ms }
  - { link: slow, kinds: [bracha_echo], senders: "member[2]", receivers: "member[0..1]", by: 20ms, until: 1003ms }
stop_at: 4s
checks: [reliable_broadcast]
