title: atomic transactions over three Raft shards
seed: 1
python: [transactions.py]
platform: { star: { hosts: 10 } }
agents:
  - { group: accounts, count: 3, stack: [raft] }
  - { group: orders, count: 3, stack: [raft] }
  - { group: stock, count: 3, stack: [raft] }
  - { group: coordinator, count: 1, stack: [coordinator], workload: { requests: 5, start: 2s, every: 200ms } }
stop_at: 10s
checks: [atomicity, agreement, validity, progress]
