title: 1,000 members finish one short job
seed: 1
platform: { star: { hosts: 1001, latency: 500us } }
agents:
  - { group: member, count: 1000, stack: [hierarchy_member], hierarchy_member: { structure: tree } }
  - { group: owner, count: 1, stack: [job_owner], job_owner: { job: { tasks: 20, work: 50Mf } }, workload: { requests: 1 } }
