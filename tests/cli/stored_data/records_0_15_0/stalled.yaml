include: tiny.yaml
faults: [{ behaviour: silent, agents: "replica[2..3]" }]
expect: { because: no quorum is left, checks: { progress: fail } }
