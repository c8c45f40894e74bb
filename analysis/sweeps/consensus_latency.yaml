# Latency and messages of a request against the number of replicas, one request at a time.
title: latency of PBFT, HotStuff and Tendermint
scenario: consensus.scenario.yaml
designs:
  PBFT: { agents.replica.stack: [pbft] }
  HotStuff: { agents.replica.stack: [hotstuff] }
  Tendermint: { agents.replica.stack: [tendermint] }
parameters:
  - grid: { agents.replica.count: [4, 7, 13, 25, 49, 100] }
repetitions: 5
metrics:
  latency: performance.latency_ns.p50
  messages: performance.messages_per_unit
labels: { count: replicas, latency: median latency, messages: messages per request }
figures:
  - x: { of: count, log: true }
