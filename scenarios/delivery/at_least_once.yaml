# At least once: nothing is lost, but what was acknowledged in vain comes again. The outcome counts those duplicates, about
# q / (1 - q) for acknowledgements that are lost with probability q.
title: at-least-once delivery has duplicates but no losses
seed: 7
platform: { star: { hosts: 4, latency: 500us } }
agents:
  - group: peer
    count: 4
    stack: [at_least_once, traffic]
    at_least_once: { timeout: 20ms, confirm: true }
    workload: { requests: 300, every: 10ms }
faults:
  - { link: loss, probability: 20% }
stop_at: 20s
checks: [delivery_integrity, sender_belief, bounded_buffers, { conservation: { within: 10s, complete: true } }]
