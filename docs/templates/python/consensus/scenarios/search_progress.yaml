# Searches for a request that never completes. The protocol needs reliable links and a correct leader for that.
edition: 4
python: [../unison.py]
platform: { star: { latency: 5ms } }
agents:
  - { group: replica, count: 4, stack: [unison] }
  - { group: client, count: 2, stack: [consensus_client], workload: { requests: 6, every: 100ms } }
explore: { schedules: 300, reliable: true, byzantine: 0, without: [permanent_crashes] }
expect: { verdict: pass }
