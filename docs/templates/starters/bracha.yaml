# Each member broadcasts values, which all honest members deliver. The links must lose nothing.
platform: { star: { latency: 5ms } }
agents:
  - { group: member, count: 7, stack: [bracha], workload: { rate: 2/s, duration: 10s } }
faults:   # seven members tolerate two faulty ones
  - { behaviour: silent, agents: "member[5]" }
  - { behaviour: equivocate, agents: "member[6]" }   # Byzantine
