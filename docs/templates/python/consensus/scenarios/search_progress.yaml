# Searches for a request that never completes, and for a replica that stays behind. The protocol needs reliable links and a
# correct leader for that, but any other replica may be Byzantine or crash.
python: [../unison.py]
platform: { star: { latency: 5ms } }
agents:
  - { group: replica, count: 4, stack: [unison] }
  - { group: client, count: 2, stack: [consensus_client], workload: { requests: 6, every: 100ms } }
checks: [catch_up]
explore: { schedules: 2000, reliable: true, correct: ["replica[0]"] }
expect: { verdict: pass }
