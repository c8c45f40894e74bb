# Somebody wants one member to deliver what the others do not.
title: an origin with a favourite
seed: 7
platform: { star: { hosts: 4, latency: 500us } }
agents:
  - { group: member, count: 4, stack: [bracha], workload: { requests: 4 } }
faults:
  - { behaviour: favouring_origin, agents: "member[3]" }
checks: [reliable_broadcast]
