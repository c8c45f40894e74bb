# A long first task leaves 1.5 s for the 30 tasks that it creates. So the job needs far more members than its work alone suggests,
# and the root's search for the fewest takes longer steps and then bisects.
title: a deadline needs far more members than the total work suggests
seed: 7
agents:
  - { group: member, count: 40, stack: [hierarchy_member], hierarchy_member: { structure: flat, staffing: fewest, memory: 2GB } }
  - group: owner
    stack: [job_owner]
    job_owner:
      deadline: 6500ms
      job: { graph: [{ work: 5Gf, memory: 1GB, creates: [{ type: part, count: 30 }] }], types: [{ name: part, work: 1Gf }] }
    workload: { requests: 1 }
expect:
  values:
    outcome.hierarchy.staffing.members: 31
    outcome.hierarchy.deadlines.met: 1
