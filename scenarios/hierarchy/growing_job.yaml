# The jobs of one owner are small, those of the other, from the third second on, are large. The root has designed few workers for
# the first; it designs anew when that is expected to gain more than the hand-over costs by a fifth, and not again soon after.
title: a growing job causes a reorganisation
seed: 7
platform: { star: { hosts: 23, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: member
    count: 21
    stack: [hierarchy_member]
    hierarchy_member:
      structure: tree
      span: 4
      latency: 1ms
      message_cost: 200us
      hysteresis: 20%
      calm: 5s
      switch_roles: false   # otherwise idle workers change their roles, and no new design is needed
      roles:
        - { skill: build, needs: 60, least: 40 }
        - { skill: test, needs: 60, least: 40 }
      profiles: [{ first: 0, count: 11, abilities: [70, 80, 20] }, { first: 11, count: 10, abilities: [70, 20, 80] }]
    handling: 20us
  - group: small
    count: 1
    stack: [job_owner]
    job_owner: { job: { tasks: 40, layers: 2, kinds: 1, work: 20Mf } }
    workload: { requests: 3, every: 1s }
  - group: large
    count: 1
    stack: [job_owner]
    job_owner: { job: { tasks: 200, layers: 4, kinds: 2, work: 100Mf } }
    workload: { requests: 3, every: 4s, start: 4s }
stop_at: 30s
checks: [tree, { completion: { within: 10s } }, assignment_certificate, capacity, prediction, { reorganisations: { calm: 5s, most: 4, per: 10s } }]
