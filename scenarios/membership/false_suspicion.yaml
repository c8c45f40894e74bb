# The victims refute each suspicion long before it times out. With `claim: dead`, the strict check fails.
title: a Byzantine member raises false suspicions
seed: 1
platform: { star: { hosts: 30, latency: 500us } }
agents:
  - { group: member, count: 30, stack: [swim] }
faults:
  - { behaviour: false_suspicion, agents: "member[3]", every: 2s, accusers: 3, claim: suspect, until: 50s }
stop_at: 60s
checks: [{ membership_accuracy: { mode: strict } }]
