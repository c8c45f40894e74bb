# Differs from the other scenarios in all that a layer could take for granted. The receivers come first, and each message
# goes to all of them. The run lasts hours, and an outsider passes the envelopes that it receives on to any agent.
python: [../unison.py]
platform: { star: { latency: 150ms, bandwidth: 10Mbps } }
agents:
  - { group: screen, count: 4, stack: [unison, traffic] }
  - group: feed
    count: 3
    stack: [unison, traffic]
    traffic: { to: screen, pattern: all, burst: 3 }
    workload: { requests: 4, every: 1h, payload: 4kB }
  - { group: outsider, stack: [unison, traffic], traffic: { to: screen }, workload: { requests: 4, every: 1h } }
faults:
  - { behaviour: replay, agents: outsider, to: anyone, probability: 100% }
checks: [delivery_recovery]
expect: { verdict: pass }
