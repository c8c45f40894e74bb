# Without a reliable layer, the receiver asks for missing messages, and skips those that the sender has forgotten.
x-components: [fifo]
platform: { star: { latency: 5ms } }
agents:
  - group: peer
    count: 2
    stack: [fifo, traffic]
    fifo: { buffer: 4, history: 4 }
    traffic: { burst: 4, "conversations": 2 }
    workload: { requests: 12, every: 20ms }
checks: [no_duplication, bounded_buffers]
explore: { schedules: 80000, lost_state: [peer] }
expect: { verdict: pass }
