# Forty cameras each upload a picture of 250 kB every second, and together use 8% of the server's link. For four
# seconds that link is limited to half of what they send.
title: slow uploads meet a limit at their server
agents:
  - group: camera
    count: 40
    access_link: { upload: 10Mbps }
    stack: [traffic]
    traffic: { to: server }
    workload: { requests: 10, every: 1s, payload: 250kB }
  - { group: server, stack: [traffic] }
faults: [{ link: bandwidth, limit: 40Mbps, agents: server, from: 3s, until: 7s }]
