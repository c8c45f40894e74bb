title: two specialist teams below weak managers, of which one fails and returns
agents:
  - group: member
    count: 7
    stack: [hierarchy_member]
    hierarchy_member:
      chart: [{ manager: 0, reports: 1..2 }, { manager: 1, reports: 3..4 }, { manager: 2, reports: 5..6 }]
      roles: [{ skill: research }, { skill: write }]
      profiles:
        - { first: 1, count: 2, abilities: [25, 60, 60] }
        - { first: 3, count: 2, abilities: [90, 90, 0] }
        - { first: 5, count: 2, abilities: [90, 0, 90] }
  - { group: owner, stack: [job_owner], job_owner: { job: { tasks: 24, kinds: 2, work: 1Gf } }, workload: { requests: 1 } }
faults: [{ behaviour: crash_recover, agents: "member[2]", at: 1500ms, lasts: 1500ms }]
expect:
  values:
    "outcome.hierarchy.structure.teams[0].reports[0]": 1
    "outcome.hierarchy.structure.teams[0].reports[1]": 2
    "outcome.hierarchy.structure.teams[1].reports[1]": 4
