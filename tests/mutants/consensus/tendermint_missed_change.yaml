# The validator that leaves is down during the change, and so is the one that joins. Both return through a snapshot.
include: tendermint_changing.yaml
faults:
  - { behaviour: crash_recover, agents: ["replica[0]", "replica[4]"], at: 450ms, lasts: 1s }
