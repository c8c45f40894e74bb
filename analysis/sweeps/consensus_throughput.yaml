# Throughput against the number of replicas: 200 clients that ask again as soon as they are answered.
title: throughput of PBFT, HotStuff and Tendermint
scenario: consensus.scenario.yaml
set:
  agents.client.count: 200
  agents.client.consensus_client.outstanding: 1
  agents.client.workload: { requests: 20, every: 1us, payload: 100B }
designs:
  PBFT: { agents.replica.stack: [pbft] }
  HotStuff: { agents.replica.stack: [hotstuff] }
  Tendermint: { agents.replica.stack: [tendermint] }
parameters:
  - grid: { agents.replica.count: [4, 7, 13, 25, 49, 100] }
repetitions: 5
metrics:
  throughput: { path: outcome.consensus.requests_settled.per_second, unit: 1/s }
labels: { count: replicas }
figures:
  - x: { of: count, log: true }
    y: { of: throughput, unit: requests/s }
