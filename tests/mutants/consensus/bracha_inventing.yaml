# Somebody broadcasts in the name of another.
title: a member that invents broadcasts
seed: 7
platform: { star: { hosts: 4, latency: 500us } }
agents:
  - { group: member, count: 4, stack: [bracha], workload: { requests: 4 } }
faults:
  - { behaviour: inventing_member, agents: "member[3]" }
stop_at: 3s
checks: [reliable_broadcast]
