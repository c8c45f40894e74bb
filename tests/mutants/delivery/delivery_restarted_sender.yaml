# The sender numbers from 1 again after its restart. Nothing is retransmitted, but the links lose nothing either.
platform: { star: { latency: 5ms } }
agents:
  - { group: sender, stack: [at_most_once, traffic], traffic: { to: receiver }, workload: { requests: 20, every: 20ms } }
  - { group: receiver, stack: [at_most_once, traffic] }
faults: [{ behaviour: crash_recover, agents: sender, at: 190ms, lasts: 5ms, state: lost }]
stop_at: 2s
checks: [delivery_recovery]
