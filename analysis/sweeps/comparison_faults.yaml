# Faults that begin 10 s into the measurement, at 10 requests per second. replica[0] is PBFT's first primary. Clients
# ask all replicas unless all of them propose.
title: Byzantine consensus protocols under faults
scenario: comparison.scenario.yaml
designs:
  PBFT: { agents.replica.stack: [pbft], agents.replica.pbft.view_timeout: 2s, agents.client.consensus_client.ask: all }
  HotStuff: { agents.replica.stack: [hotstuff], agents.replica.hotstuff: { timeout: 2s, skip_absent_leaders: $skip } }
  Tendermint: { agents.replica.stack: [tendermint], agents.replica.tendermint: { timeout: 2s, skip_absent_leaders: $skip } }
  Simplex: { agents.replica.stack: [simplex], agents.replica.simplex: { timeout: 2s, skip_absent_leaders: $skip } }
  Mysticeti: { agents.replica.stack: [mysticeti], agents.replica.mysticeti: { timeout: 2s, skip_absent_leaders: $skip } }
parameters:
  - named:
      fault:
        none: {}
        3 of 10 crash:
          faults: [{ behaviour: crash, agents: ["replica[0]", "replica[3]", "replica[6]"], at: 15s }]
        3 crash and are skipped:
          faults: [{ behaviour: crash, agents: ["replica[0]", "replica[3]", "replica[6]"], at: 15s }]
        1 has a twin:
          faults: [{ behaviour: twins, agents: "replica[0]", from: 15s }]
        1 ignores 3 others:
          faults: [{ behaviour: starve, agents: "replica[0]", victims: ["replica[1]", "replica[2]", "replica[3]"], from: 15s }]
  - grid: { skip: [false, true] }
exclude:
  - { skip: true, fault: [none, 3 of 10 crash, 1 has a twin, 1 ignores 3 others] }
  - { skip: false, fault: 3 crash and are skipped }
  - { skip: true, design: PBFT }
repetitions: 3
metrics:
  median: performance.latency_ns.p50
  tail: performance.latency_ns.p99
labels: { median: median latency, tail: 99th percentile of latency }
figures:
  - x: { of: fault, label: "" }
    y: [{ of: median, unit: s, log: true }, { of: tail, log: true }]
