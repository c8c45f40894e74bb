# Under the faults of a search, a live member may be declared dead. Under these it may not, because indirect probes bypass a
# broken link, and a member that was briefly cut off refutes its suspicion.
x-components: [swim]
platform: { star: { latency: 5ms } }
agents:
  - { group: member, count: 5, stack: [swim] }
faults:
  - { link: partition, between: ["member[0]", "member[1]"], from: 1s, until: 30s }
  - { link: partition, between: ["member[0..3]", "member[4]"], from: 35s, until: 37500ms }
  - { link: partition, between: ["member[0..3]", "member[4]"], from: 50s, until: 52500ms }
  - { behaviour: crash, agents: "member[2]", at: 60s }
checks: [{ membership_accuracy: { mode: strict } }]
explore: { schedules: 3000 }
expect: { verdict: pass }
