# All peers broadcast at once, while leaders change and a peer can fall behind the history.
x-components: [atomic_broadcast]
platform: { star: { latency: 1ms } }
agents:
  - group: peer
    count: 3
    stack: [exactly_once, fifo, atomic_broadcast, traffic]
    atomic_broadcast: { history: 4 }
    traffic: { pattern: all }
    workload: { requests: 6, every: 100ms }
explore: { schedules: 5000, crashes: { peer: 1 } }
expect: { verdict: pass }
