# The root crashes during the first of two jobs. Another elector gets a lease from a majority, and rebuilds the tree.
title: a hierarchy loses its root
seed: 7
agents:
  - { group: member, count: 21, stack: [hierarchy_member], hierarchy_member: { span: 4 } }
  - group: owner
    stack: [job_owner]
    job_owner: { job: { tasks: 120, layers: 6, work: 200Mf, spread: 50% } }
    workload: { requests: 2, every: 4s }
faults: [{ behaviour: crash, agents: "member[leader]", at: 800ms }]
