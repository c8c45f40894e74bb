# Members detect each other's failures with SWIM.
agents:
  - { group: member, count: 20, stack: [swim] }
faults:
  - { behaviour: crash, agents: "member[7]", at: 5s }
  - { behaviour: crash_recover, agents: "member[3]", at: 10s, until: 30s, state: lost }
  - { link: loss, probability: 1% }
