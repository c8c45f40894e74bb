# Faults that begin 10 s into the measurement, at 10 requests per second. replica[0] is PBFT's first primary. No protocol skips absent
# leaders, and clients ask all replicas unless all of them propose.
title: Byzantine consensus protocols under faults
scenario: comparison.scenario.yaml
parameters:
  - variants:
      - { agents.replica.stack: [[pbft]], agents.replica.pbft.view_timeout: 2s, agents.client.consensus_client.ask: all }
      - { agents.replica.stack: [[tendermint]], agents.replica.tendermint.timeout: 2s }
      - { agents.replica.stack: [[hotstuff]], agents.replica.hotstuff.timeout: 2s }
      - { agents.replica.stack: [[simplex]], agents.replica.simplex.timeout: 2s }
      - { agents.replica.stack: [[mysticeti]], agents.replica.mysticeti.timeout: 2s, agents.replica.mysticeti.skip_absent_leaders: false }
  - grid:
      faults:
        - []
        - [{ behaviour: crash, agents: ["replica[0]", "replica[3]", "replica[6]"], at: 15s }]
        - [{ behaviour: twins, agents: "replica[0]", from: 15s }]
        - [{ behaviour: starve, agents: "replica[0]", victims: ["replica[1]", "replica[2]", "replica[3]"], from: 15s }]
repetitions: 3
metrics:
  offered: work.requests.offered
  completed: work.requests.completed
  median: over_time.requests.latency_ns.p50
  tail: over_time.requests.latency_ns.p99
