include: regions.yaml
title: 300 members, of which 30 restart, broadcast 10 messages per second in total order for 20 s
strict: false  # a member loses the messages that are offered to it while it is down
platform: { regions: { hosts: 76 } }
agents:
  - group: peer
    count: 300
    stack: [exactly_once, atomic_broadcast, traffic]
    traffic: { pattern: all }
    workload: { arrivals: poisson, rate: 10/s, duration: 20s, payload: 256B }
faults:
  - { link: loss, probability: 1% }
  - { link: reorder, probability: 10%, spread: 50ms }
  - { behaviour: crash_recover, agents: peer, count: 10%, at: 3s, until: 8s }
