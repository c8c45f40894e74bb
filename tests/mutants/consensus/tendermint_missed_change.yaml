# A validator is down during the change, and returns through a snapshot. The load lasts for several turns of every proposer.
include: tendermint_changing.yaml
agents:
  - { group: client, workload: { requests: 50, every: 200ms } }
faults:
  - { behaviour: crash_recover, agents: "replica[2]", at: 450ms, lasts: 900ms }
