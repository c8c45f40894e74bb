# SWIM with memberlist's LAN defaults.
title: SWIM with 5,000 members
seed: 1
platform: { star: { hosts: 5000, latency: 500us } }
agents:
  - { group: member, count: 5000, stack: [swim] }
faults:
  - { behaviour: crash, agents: "member[0..9]", at: 10s }
  - { behaviour: crash_recover, agents: "member[10..19]", at: 30s, until: 90s, state: lost }
