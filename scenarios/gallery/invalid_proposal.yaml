# The primary ignores the board's conditions, and proposes a forecast that lacks too much data. The other replicas reject it, accuse
# the primary and replace it. The planner learns the reason, and its valid proposals are decided.
title: a Byzantine leader pushes an invalid proposal
agents:
  - group: board
    count: 4
    stack: [pbft]
    pbft: { context: { facts: { missing_share: "<= 0.05", region: [eu, us] } } }
  - group: planner
    stack: [consensus_client]
    consensus_client:
      proposals:
        - { name: merge_customers, facts: { missing_share: 0.01, region: eu } }
        - { name: publish_forecast, facts: { missing_share: 0.2, region: eu } }
        - { name: archive_orders, facts: { missing_share: 0, region: us } }
    workload: { requests: 3 }
faults:
  - { behaviour: ignore_context, agents: "board[0]" }
