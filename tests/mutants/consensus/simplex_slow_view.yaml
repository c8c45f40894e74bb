# The notarize votes of view 1 arrive after its timeout, and before the nullify votes. Only replica 0 hears finalize votes for it,
# and replica 1, which leads view 2, hears no notarize votes at all.
title: a view that is both notarized and nullified
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
crypto: { signatures: modelled }
agents:
  - { group: replica, count: 4, stack: [simplex], simplex: { timeout: 100ms, resend: 1s } }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 1 } }
faults:
  - { link: slow, by: 100ms, when: { view: 1, phase: notarize } }
  - { link: slow, by: 20ms, when: { view: 1, phase: nullify } }
  - { link: loss, receivers: "replica[1]", when: { view: 1, phase: notarize } }
  - { link: loss, receivers: "replica[1..3]", when: { view: 1, phase: finalize } }
  - { link: slow, by: 5ms, when: { view: 2, role: proposal } }
stop_at: 10s
checks: [agreement, nullification, { progress: { within: 5s } }]
expect: { warnings: [optional idle_link_fault] }
