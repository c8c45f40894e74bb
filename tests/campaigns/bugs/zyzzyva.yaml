# Clients are told here what is final, so it is they whom `agreement` compares. `integrity` and `total_order` are not asked: replicas
# undo what they have executed too early.
title: two clients of Zyzzyva, no fault
seed: 7
platform: { star: { hosts: 6, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [zyzzyva], zyzzyva: { rule: original } }
  - { group: client, count: 2, stack: [zyzzyva_client], workload: { requests: 3, every: 100ms } }
stop_at: 1s
checks: [agreement, validity, belief, { progress: { within: 100ms } }]
