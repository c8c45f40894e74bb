# The primary refuses a valid proposal. The client asks the other replicas, which replace the primary and decide it.
title: a primary refuses a valid proposal
agents:
  - { group: replica, count: 4, stack: [pbft], pbft: { context: { facts: { region: eu } } } }
  - group: client
    stack: [consensus_client]
    consensus_client: { proposals: [{ name: merge_customers, facts: { region: eu } }] }
    workload: { requests: 1 }
faults:
  - { behaviour: ignore_context, agents: "replica[0]", refuse_valid: true }
