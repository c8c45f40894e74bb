# Coverage of a flood among moving peers, against the radio range.
title: coverage against radio range
scenario: ../../scenarios/gossip/moving_peers.yaml
parameters:
  - grid: { network.range.within: [60, 80, 100, 120, 150, 200] }
repetitions: 5
metrics:
  coverage: outcome.gossip.coverage
  connected_pairs: outcome.movement.connected_pairs
labels: { within: radio range, connected_pairs: connected pairs }
figures:
  - y: [{ of: coverage, unit: "%" }, { of: connected_pairs, unit: "%" }]
    marks: []  # every run misses some peer
