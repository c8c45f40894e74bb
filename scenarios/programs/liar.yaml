# The same programs, unchanged, but the messages of one are altered for half of their receivers. These then
# return elements that no client has added.
title: a program that equivocates
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - { group: n, count: 5, program: [../../tests/programs/node.py, broadcast], speaks: maelstrom }
  - { group: c, count: 5, stack: [maelstrom_client], maelstrom_client: { workload: broadcast, rate: 20, time_limit: 5s, calm: 1s } }
faults:
  - { behaviour: equivocate, agents: "n[0]", fields: [element] }
stop_at: 10s
checks: [programs, operations, set_full]
expect:
  because: nodes return elements that no client has added
  checks: { set_full: fail }
