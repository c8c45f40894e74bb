# New messages arrive after any loss. The sender has forgotten most of a burst, so the receiver must still have room for it.
x-components: [fifo]
platform: { star: { latency: 5ms } }
agents:
  - group: peer
    count: 2
    stack: [fifo, traffic]
    fifo: { buffer: 8, history: 1 }
    traffic: { burst: 8, "conversations": 4 }
    workload: { requests: 3, every: 20ms }
checks: [no_duplication, delivery_recovery]
explore: { schedules: 60000, lost_state: [peer] }
expect: { verdict: pass }
