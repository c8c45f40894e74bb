# The primary signs its proposal for slot 1 as one for slot 2 when it tells replica 3, once. Then comes the true proposal for
# slot 2. Votes must count for what they name, not for the slot alone: otherwise replica 3 decides the first request at slot 2,
# where the others decide the second. It must see that its primary has signed two proposals for one slot, and prove it.
title: a primary that shifts one proposal by a slot
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [pbft], pbft: { view_timeout: 500ms, batch: 1 } }
  - { group: client, count: 1, stack: [consensus_client], consensus_client: { outstanding: 2 }, workload: { requests: 2, every: 1us } }
faults:
  - behaviour: second_self
    agents: "replica[0]"
    alters: [{ agents: ["replica[3]"], when: { view: 0, slot: 1, phase: pre-prepare }, field: sequence, says: next }]
stop_at: 20s
checks: [agreement, validity, integrity, total_order, certificates, belief, { accountability: { least: 1 } }, { progress: { within: 10s } }]
