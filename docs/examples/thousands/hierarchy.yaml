# 1,000 members in five regions execute two jobs of 3,000 tasks. 10% of the members are Byzantine, and the root crashes during
# the first job. No timer is set. Every task is done.
title: 1,000 members in five regions, 100 of them Byzantine
seed: 7
platform:
  regions:
    names: [us-east, us-west, europe, tokyo, sydney]
    round_trips:
      - [4ms, 64ms, 112ms, 148ms, 200ms]
      - [64ms, 4ms, 172ms, 108ms, 140ms]
      - [112ms, 172ms, 4ms, 246ms, 272ms]
      - [148ms, 108ms, 246ms, 4ms, 106ms]
      - [200ms, 140ms, 272ms, 106ms, 4ms]
    hosts: 201
crypto: { signatures: modelled, sign: 20us, verify: 50us }
agents:
  - { group: member, count: 1000, stack: [hierarchy_member], handling: 2us, hierarchy_member: { enforce_deadlines: true } }
  - group: owner
    count: 1
    stack: [job_owner]
    handling: 2us
    job_owner: { job: { tasks: 3000, layers: 2, work: 1Gf, spread: 50%, bytes: 1kB } }
    workload: { requests: 2, every: 20s }
faults:
  - { link: loss, probability: 1% }
  - { link: reorder, probability: 10%, spread: 50ms }
  - { behaviour: crash, agents: "member[0]", at: 3s }
  - { behaviour: stall, agents: ["member[10..13]", "member[210..213]", "member[410..413]", "member[610..613]", "member[810..813]"] }
  - { behaviour: claim_and_idle, agents: ["member[14..17]", "member[214..217]", "member[414..417]", "member[614..617]", "member[814..817]"] }
  - { behaviour: misreport, agents: ["member[18..21]", "member[218..221]", "member[418..421]", "member[618..621]", "member[818..821]"] }
  - { behaviour: report_twice, agents: ["member[22..25]", "member[222..225]", "member[422..425]", "member[622..625]", "member[822..825]"] }
  - { behaviour: over_claim, agents: ["member[26..29]", "member[226..229]", "member[426..429]", "member[626..629]", "member[826..829]"] }
