# loses state: member
# The first work is the detection of the first outage, and the new work that of the second.
title: swim
seed: 1
platform: { star: { hosts: 4, latency: 500us } }
agents:
  - group: member
    count: 4
    stack: [swim]
outages:
  - { host: host-3, at: 100ms, until: 8s }
  - { host: host-2, at: 15s }
stop_at: 40s
checks: [{ failure_detection: { within: 20s } }, { membership_accuracy: { mode: strict, within: 5s } }]
