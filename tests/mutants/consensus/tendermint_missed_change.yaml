# A validator is down during the change, and returns through a snapshot.
include: tendermint_changing.yaml
faults:
  - { behaviour: crash_recover, agents: "replica[2]", at: 450ms, lasts: 900ms }
