# What each guarantee costs where links lose messages: messages, bytes and time for each copy that is to arrive.
title: cost of delivery against loss
scenario: delivery.scenario.yaml
designs:
  at most once: { agents.peer.stack: [at_most_once, traffic] }
  at least once: { agents.peer.stack: [at_least_once, traffic] }
  exactly_once: { agents.peer.stack: [exactly_once, traffic] }
  FIFO: { agents.peer.stack: [exactly_once, fifo, traffic] }
  causal order: { agents.peer.stack: [exactly_once, causal, traffic] }
  total order: { agents.peer.stack: [exactly_once, sequencer, traffic] }
parameters:
  - grid: { "faults[0].probability": [0%, 1%, 2%, 5%, 10%, 20%, 30%] }
repetitions: 5
metrics:
  delivered: (outcome.delivery.delivered + outcome.delivery.duplicates) / performance.offered
  messages: metrics.messages_sent / performance.offered
  bytes: metrics.bytes_sent / performance.offered
  latency: performance.latency_ns.mean
labels:
  probability: message loss
  delivered: deliveries per message
  messages: network messages per message
  bytes: network bytes per message
  latency: mean latency
figures:
  - y: [delivered, messages, bytes, { of: latency, unit: ms, log: true }]
