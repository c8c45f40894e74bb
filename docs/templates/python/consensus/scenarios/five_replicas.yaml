# With 3f + 1 replicas, many formulas give the right quorum. Five need four votes, so one of them may still crash.
python: [../unison.py]
platform: { star: { latency: 5ms } }
agents:
  - { group: replica, count: 5, stack: [unison] }
  - { group: client, count: 2, stack: [consensus_client], workload: { requests: 20, every: 100ms } }
faults:
  - { behaviour: crash, agents: "replica[4]", at: 1s }
checks: [catch_up]
expect: { verdict: pass }
