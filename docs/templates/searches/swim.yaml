# Members crash, or return without their state. Without faults, nobody may be declared dead.
x-components: [swim]
platform: { star: { latency: 5ms } }
agents:
  - { group: member, count: 4, stack: [swim], swim: { packet_size: 200B } }
stop_at: 60s
checks: [{ membership_accuracy: { mode: strict } }]
explore: { schedules: 4000, crashes: { member: 2 }, lost_state: [member] }
expect: { verdict: pass }
