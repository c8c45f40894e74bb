# Messages depend on earlier ones, which may be given up or forgotten.
x-components: [dag]
platform: { star: { latency: 5ms } }
agents:
  - group: peer
    count: 2
    stack: [exactly_once, dag, traffic]
    exactly_once: { attempts: 4 }
    dag: { buffer: 3, history: 3 }
    traffic: { burst: 4, requires: 70% }
    workload: { requests: 12, every: 20ms }
checks: [delivery_recovery]
explore: { schedules: 40000, lost_state: [peer] }
expect: { verdict: pass }
