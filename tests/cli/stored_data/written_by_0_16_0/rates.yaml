scenario: paused.yaml
designs: { fast: {}, slow: { agents.peer.workload.every: 101ms } }
repetitions: 2
metrics: { throughput: performance.completed_per_s }
