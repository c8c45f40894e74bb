# Every stack that `conclave explain contracts` names, side by side on the same bad links, and for each group the checks that belong to
# what its stack promises. One host is off for a time, and with it a member of each group. Where a contract bears it, another member
# crashes for good, and a third lies.
title: the guarantees of each delivery stack on the same links
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - { group: most, count: 5, stack: [at_most_once, traffic], traffic: { pattern: all, keys: 3, requires: 50% }, workload: { requests: 50, every: 20ms, start: 1s } }
  - { group: most_fifo, count: 5, stack: [fifo, traffic], traffic: { pattern: all, keys: 3, requires: 50% }, workload: { requests: 50, every: 20ms, start: 1s } }
  - { group: most_keys, count: 5, stack: [per_key, traffic], traffic: { pattern: all, keys: 3, requires: 50% }, workload: { requests: 50, every: 20ms, start: 1s } }
  - { group: least, count: 5, stack: [at_least_once, traffic], traffic: { pattern: all, keys: 3, requires: 50% }, workload: { requests: 50, every: 20ms, start: 1s } }
  - { group: once, count: 5, stack: [exactly_once, traffic], traffic: { pattern: all, keys: 3, requires: 50% }, workload: { requests: 50, every: 20ms, start: 1s } }
  - { group: once_fifo, count: 5, stack: [exactly_once, fifo, traffic], traffic: { pattern: all, keys: 3, requires: 50% }, workload: { requests: 50, every: 20ms, start: 1s } }
  - { group: once_keys, count: 5, stack: [exactly_once, per_key, traffic], traffic: { pattern: all, keys: 3, requires: 50% }, workload: { requests: 50, every: 20ms, start: 1s } }
  - { group: once_dag, count: 5, stack: [exactly_once, dag, traffic], traffic: { pattern: all, keys: 3, requires: 50% }, workload: { requests: 50, every: 20ms, start: 1s } }
  - { group: once_causal, count: 5, stack: [exactly_once, causal, traffic], traffic: { pattern: all, keys: 3, requires: 50% }, workload: { requests: 50, every: 20ms, start: 1s } }
  - { group: once_total, count: 5, stack: [exactly_once, sequencer, traffic], traffic: { pattern: all, keys: 3, requires: 50% }, workload: { requests: 50, every: 20ms, start: 1s } }
  - { group: once_agreed, count: 5, stack: [exactly_once, fifo, atomic_broadcast, traffic], traffic: { pattern: all, keys: 3, requires: 50% }, workload: { requests: 50, every: 20ms, start: 1s } }
faults:
  - { behaviour: crash, agents: ["most[3]", "most_fifo[3]", "most_keys[3]", "least[3]", "once[3]", "once_fifo[3]", "once_keys[3]", "once_dag[3]", "once_agreed[3]"], at: 1500ms }
  - { behaviour: slot_equivocation, agents: ["most[4]", "most_fifo[4]", "most_keys[4]", "least[4]", "once[4]", "once_fifo[4]", "once_keys[4]", "once_dag[4]"], probability: 20% }
  - { behaviour: sequence_jump, agents: ["most[4]", "most_fifo[4]", "most_keys[4]", "least[4]", "once[4]", "once_fifo[4]", "once_keys[4]", "once_dag[4]"], by: 700, probability: 5% }
  - { behaviour: replay_late, agents: ["most[4]", "most_fifo[4]", "most_keys[4]", "least[4]", "once[4]", "once_fifo[4]", "once_keys[4]", "once_dag[4]"], after: 50 }
  - { behaviour: withhold_acks, agents: ["most[4]", "most_fifo[4]", "most_keys[4]", "least[4]", "once[4]", "once_fifo[4]", "once_keys[4]", "once_dag[4]"], probability: 50% }
  - { link: loss, probability: 10% }
  - { link: duplicate, probability: 10% }
  - { link: reorder, probability: 30%, spread: 30ms }
outages:
  - { host: host-1, at: 1700ms, until: 2s }
heal_at: 5s
stop_at: 30s
checks:
  - delivery_integrity
  - bounded_buffers
  - { no_duplication: { group: most } }
  - { no_duplication: { group: most_fifo } }
  - { fifo_order: { group: most_fifo } }
  - { no_duplication: { group: most_keys } }
  - { key_order: { group: most_keys } }
  - { conservation: { group: least, complete: true } }
  - { no_duplication: { group: once } }
  - { conservation: { group: once, complete: true } }
  - { no_duplication: { group: once_fifo } }
  - { conservation: { group: once_fifo, complete: true } }
  - { fifo_order: { group: once_fifo } }
  - { no_duplication: { group: once_keys } }
  - { conservation: { group: once_keys, complete: true } }
  - { key_order: { group: once_keys } }
  - { no_duplication: { group: once_dag } }
  - { conservation: { group: once_dag, complete: true } }
  - { dependency_order: { group: once_dag } }
  - { no_duplication: { group: once_causal } }
  - { conservation: { group: once_causal, complete: true } }
  - { causal_order: { group: once_causal } }
  - { no_duplication: { group: once_total } }
  - { conservation: { group: once_total, complete: true } }
  - { common_order: { group: once_total } }
  - { no_duplication: { group: once_agreed } }
  - { conservation: { group: once_agreed, complete: true } }
  - { common_order: { group: once_agreed } }
expect: { warnings: [incomplete_work] }
