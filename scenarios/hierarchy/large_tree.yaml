# From 64 members on, charters and the electors' copy list only the changes of the organisation. One of these messages to an
# elector is lost, so it cannot apply the next, and asks the root for the whole organisation.
title: an elector misses an amendment of a large organisation
seed: 7
platform: { star: { hosts: 133, cores: 2 } }
agents:
  - { group: member, count: 132, stack: [hierarchy_member], hierarchy_member: { span: 2, all_cores: true } }
  - group: owner
    stack: [job_owner]
    job_owner: { job: { tasks: 120, work: 1500Mf } }
    workload: { requests: 1 }
faults:
  - { behaviour: crash, agents: "member[131]", at: 200ms }
  - { link: loss, probability: 100%, senders: "member[0]", receivers: "member[2]", kinds: [hierarchy_amendment], until: 650ms }
  - { behaviour: crash, agents: "member[3]", at: 700ms }
expect:
  values:
    outcome.hierarchy.job_ends.completed: 1
    metrics.messages_by_kind.hierarchy_amendment: 5
    metrics.messages_by_kind.hierarchy_copy_request: 1
