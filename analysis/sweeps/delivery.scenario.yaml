# What the sweeps of delivery start from: six agents, each of which writes to all others every five milliseconds.
title: six agents that write to each other
seed: 1
platform: { star: { hosts: 6, latency: 500us } }
agents:
  - group: peer
    count: 6
    stack: [traffic]
    traffic: { pattern: all }
    workload: { requests: 200, every: 5ms, payload: 100B }
faults: [ { link: loss, probability: 10% } ]
stop_at: 1min
checks: [delivery_integrity]
