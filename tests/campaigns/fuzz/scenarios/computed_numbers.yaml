# Quantities as a program prints them, and an anchor under a key of its own.
x-load: &load { rate: 66.66666666666667/s, duration: 3.3000000000000003s, payload: 1e+03B }
platform: { star: { latency: 5e-05s, bandwidth: 333.3333333333333Mbps } }
agents:
  - group: peer
    count: 4
    stack: [exactly_once, traffic]
    exactly_once: { factor: 1.4142135623730951 }
    clock: { drift: 0.030000000000000002% }
    workload: *load
faults:
  - { link: loss, probability: 0.30000000000000004% }
  - { link: duplicate, probability: 1.0E1%, agents: peer, count: 5e1% }
