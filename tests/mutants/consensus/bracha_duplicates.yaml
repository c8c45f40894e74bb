# Every message comes twice, the copy up to 50 ms later.
title: everything twice
seed: 7
platform: { star: { hosts: 4, latency: 500us } }
agents:
  - { group: member, count: 4, stack: [bracha], workload: { requests: 4 } }
faults:
  - { link: duplicate, within: 50ms }
stop_at: 150ms                            # a mutant that delivers again does so without end
checks: [reliable_broadcast]
