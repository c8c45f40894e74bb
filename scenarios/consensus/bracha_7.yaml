# Bracha's reliable broadcast: seven agents, two of which are silent, and every one of the others broadcasts ten values. No
# timeouts and no leader: three message delays, 6 + 42 + 42 messages.
title: Bracha's broadcast with 2 of 7 agents silent
seed: 7
platform: { star: { hosts: 7, latency: 500us } }
agents:
  - { group: member, count: 7, stack: [bracha], workload: { requests: 10, payload: 100B }, handling: 2us }
faults:
  - { behaviour: silent, agents: "member[5..6]" }
stop_at: 5s
checks: [{ reliable_broadcast: { within: 100ms } }]
