title: the root crashes after a job whose end the other electors have missed
seed: 1
platform: { star: { hosts: 5 } }
crypto: { signatures: modelled }
agents:
  - { group: member, count: 4, stack: [hierarchy_member] }
  - { group: owner, count: 1, stack: [job_owner], job_owner: { job: { tasks: 3, work: 200Mf } }, workload: { requests: 1 } }
faults:
  - { link: loss, probability: 100%, kinds: [hierarchy_closed] }
  - { behaviour: crash, agents: "member[0]", at: 1s }
stop_at: 4s
checks: [completion, job_finality]
