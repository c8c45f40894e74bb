# A protocol in Python follows `changes`, and the built-in checkers judge its quorums and the order of its stages.
title: Joint consensus in Python
seed: 1
python: [handover.py]
platform: { star: { hosts: 5, latency: 1ms } }
agents:
  - group: replica
    count: 5
    stack: [handover]
    members: "replica[0..2]"
    changes:
      - { at: 1s, add: "replica[3..4]", remove: "replica[1..2]" }
stop_at: 3s
checks: [certificates, configuration, { progress: { within: 1s } }]
