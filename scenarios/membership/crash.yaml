# Two members crash. One restarts without its state, learns that it is listed as dead, and refutes that.
title: SWIM detects two crashes among 50 members
seed: 1
platform: { star: { hosts: 50, latency: 500us } }
agents:
  - { group: member, count: 50, stack: [swim] }
faults:
  - { behaviour: crash, agents: "member[7]", at: 5s }
  - { behaviour: crash_recover, agents: "member[23]", at: 20s, until: 40s, state: lost }
stop_at: 60s
checks: [{ failure_detection: { within: 20s } }, { membership_accuracy: { mode: strict, within: 5s } }]
