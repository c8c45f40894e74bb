# The coordinator aborts a transaction whose commit is slow. This run passes, and `conclave explore` finds the bug.
title: transactions whose coordinator gives up too soon
seed: 1
python: [transactions.py]
platform: { star: { hosts: 10 } }
agents:
  - { group: accounts, count: 3, stack: [raft] }
  - { group: orders, count: 3, stack: [raft] }
  - { group: stock, count: 3, stack: [raft] }
  - group: coordinator
    count: 1
    stack: [coordinator]
    coordinator: { hasty: true }
    workload: { requests: 5, start: 2s, every: 200ms }
stop_at: 10s
checks: [atomicity, agreement, validity, progress]
