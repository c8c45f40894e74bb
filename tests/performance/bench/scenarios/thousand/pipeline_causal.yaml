include: pipeline_without_crashes.yaml
agents:
  - { group: owner, stack: [exactly_once, causal, job_owner] }
  - { group: member, stack: [exactly_once, causal, committed, auctioned, hierarchy_member] }
  - { group: contractor, stack: [exactly_once, causal, committed, bidder] }
  - { group: board, stack: [exactly_once, causal, pbft] }
