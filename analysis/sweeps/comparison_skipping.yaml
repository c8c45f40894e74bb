# The crashes of comparison_faults.yaml, if replicas skip absent leaders.
title: Rotating leaders that are skipped while absent
scenario: comparison.scenario.yaml
parameters:
  - variants:
      - { agents.replica.stack: [[tendermint]], agents.replica.tendermint.timeout: 2s, agents.replica.tendermint.skip_absent_leaders: true }
      - { agents.replica.stack: [[hotstuff]], agents.replica.hotstuff.timeout: 2s, agents.replica.hotstuff.skip_absent_leaders: true }
      - { agents.replica.stack: [[simplex]], agents.replica.simplex.timeout: 2s, agents.replica.simplex.skip_absent_leaders: true }
      - { agents.replica.stack: [[mysticeti]], agents.replica.mysticeti.timeout: 2s, agents.replica.mysticeti.skip_absent_leaders: true }
  - grid:
      faults:
        - [{ behaviour: crash, agents: ["replica[0]", "replica[3]", "replica[6]"], at: 15s }]
repetitions: 3
metrics:
  offered: work.requests.offered
  completed: work.requests.completed
  median: over_time.requests.latency_ns.p50
  tail: over_time.requests.latency_ns.p99
