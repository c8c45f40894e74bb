title: the receiver of a best-effort stream leaves and returns
agents:
  - { group: source, stack: [at_most_once, traffic], traffic: { to: sink }, workload: { every: 100ms, duration: 30s } }
  - { group: sink, stack: [at_most_once, traffic] }
faults: [{ behaviour: churn, agents: sink, up: 5s, down: 500ms, from: 1s }]
