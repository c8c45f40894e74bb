python: [in_sync_log.py]
platform: { star: { latency: 5ms } }
agents:
  - { group: broker, count: 4, stack: [broker], broker: { bug: joins_at_watermark } }
  - { group: controller, stack: [controller] }
  - { group: client, count: 2, stack: [producer], workload: { requests: 6, every: 100ms } }
heal_at: 4s
stop_at: 6s
# The controller chooses no leader outside the in-sync set, so the log stops if that set crashes for good.
explore: { without: [permanent_crashes] }
