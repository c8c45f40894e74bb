title: a member is down for all but the last broadcasts
agents:
  - { group: member, count: 4, stack: [bracha], bracha: { origins: 2 }, workload: { requests: 20, every: 50ms } }
faults: [{ behaviour: crash_recover, agents: "member[3]", at: 10ms, until: 875ms }]
