# SWIM runs beside other traffic. Members crash, or restart with their state but without their timers.
x-components: [swim_layer]
platform: { star: { latency: 5ms } }
agents:
  - { group: member, count: 3, stack: [swim_layer, traffic], workload: { requests: 2, every: 1s } }
stop_at: 60s
explore: { schedules: 5000, crashes: { member: 1 } }
expect: { verdict: pass }
