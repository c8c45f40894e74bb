# Half of the members are so far away that their profiles come when the organisation has been founded, and nobody in it has room for
# them: the root designs it again, and all of them work. No role is written, so everybody does tasks of every kind.
title: members in a distant region join late
seed: 7
platform: { regions: { names: [here, there], round_trips: [[1ms, 160ms], [160ms, 1ms]], hosts: 10 } }
agents:
  - { group: member, count: 20, stack: [hierarchy_member], hierarchy_member: { latency: 40ms } }
  - group: owner
    count: 1
    stack: [job_owner]
    hosts: ["here-0"]
    job_owner: { job: { tasks: 190, kinds: 3, work: 1Gf } }
    workload: { requests: 1 }
stop_at: 20s
checks: [tree, { completion: { within: 13s, failed_most: 0 } }, assignment_certificate, capacity, { reorganisations: { most: 1 } }]
