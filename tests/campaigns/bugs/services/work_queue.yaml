seed: 1
python: [work_queue.py]
platform: { star: { hosts: 3, latency: 1ms } }
agents:
  - { group: node, count: 1, stack: [work_queue], workload: { requests: 2, every: 10ms } }
  - { group: worker, count: 2, stack: [queue_worker] }
heal_at: 2s
stop_at: 10s
checks: [drained]
