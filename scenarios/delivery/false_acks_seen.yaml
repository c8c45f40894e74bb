# The same as false_acks.yaml, but the liar is judged as well: its senders believe what is not true. `sender_belief` must
# fail, and no protocol between two agents can help it.
title: false acknowledgements that no sender can detect
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - group: peer
    count: 5
    stack: [exactly_once, traffic]
    exactly_once: { timeout: 20ms, confirm: true }
    workload: { requests: 100, every: 10ms }
faults:
  - { behaviour: false_ack, agents: "peer[4]", probability: 50% }
stop_at: 10s
checks: [no_duplication, { sender_belief: { faulty: true } }]
expect:
  because: senders believe false acknowledgements
  checks: { sender_belief: fail }
