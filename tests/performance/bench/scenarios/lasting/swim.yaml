include: regions.yaml
title: SWIM members detect crashes and restarts
agents:
  - { group: member, count: 1000, stack: [swim], handling: 5us }
faults:
  - { link: loss, probability: 1% }
  - { link: reorder, probability: 5%, spread: 30ms }
  - { behaviour: crash, agents: member, count: 3%, at: 10s }
  - { behaviour: omit, agents: member, count: 2%, sends: 20% }
  - { behaviour: delay, agents: member, count: 2%, by: 10ms, spread: 200ms }
  - { behaviour: crash_recover, agents: member, count: 3%, at: 30s, until: 60s, state: lost }
stop_at: 120s
