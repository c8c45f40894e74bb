# 100 short runs of a protocol in Python.
scenario:
  python: [ballot.py]
  platform: { star: { latency: 500us } }
  agents: [{ group: replica, count: 4, stack: [at_least_once, ballot], ballot: { slots: 5 } }]
  faults: [{ link: loss, probability: 1% }]
  stop_at: 10s
parameters:
  - grid: { agents.replica.count: [4, 7], "faults[0].probability": [1%, 10%] }
repetitions: 25
metrics: { time: sim_time_s }
