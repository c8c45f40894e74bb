# Searches for a duplicate or an overtaken update under any fault of the links, and while senders restart without their state.
# Updates that are sent after the faults must arrive.
python: [../unison.py]
platform: { star: { latency: 5ms } }
agents:
  - { group: sender, count: 2, stack: [unison, traffic], traffic: { to: receiver, burst: 2 }, workload: { requests: 6, every: 20ms } }
  - { group: receiver, stack: [unison, traffic] }
stop_at: 2s
checks: [delivery_integrity, no_duplication, fifo_order, delivery_recovery]
explore: { schedules: 2000, lost_state: [sender] }
expect: { verdict: pass }
