# What each sync policy of a durable receiver costs in latency, and what it loses or repeats when the power fails.
title: latency and lost messages against the sync policy
scenario: durable_delivery.scenario.yaml
designs:
  one transaction: {}
  acknowledge before the sync: { agents.consumer.exactly_once.acknowledge: before_sync }
  record before the step: { agents.consumer.exactly_once.record: before_step }
  record after the step: { agents.consumer.exactly_once.record: after_step }
parameters:
  - grid: { agents.consumer.disk.sync: [1ms, 2ms, 5ms, 10ms, 20ms] }
repetitions: 5
metrics:
  latency: outcome.delivery.latency_ns.median
  lost: outcome.delivery.durable.lost
  repeated: outcome.delivery.durable.repeated
labels:
  sync: sync time of the consumer
  latency: median latency
  lost: messages lost
  repeated: messages repeated
figures:
  - y: [{ of: latency, unit: ms }, lost, repeated]
