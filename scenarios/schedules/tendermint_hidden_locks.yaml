# Locks that nobody knows of. Replica 0 prevotes for a proposal to one replica and for nil to the others, in each round of
# height 1 to another one: so replica 1 alone sees a polka in round 0 and is locked on the first value, and replica 3 alone sees
# one in round 1 and is locked on the second. Each of them proposes its value with the round of its polka, which the others
# believe only when they hear of that one vote: somebody must pass it on. The faults list their `kinds`, so that they spare that gossip.
title: Tendermint with locks that only forwarded votes release
seed: 7
platform: { star: { hosts: 6, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [tendermint], tendermint: { timeout: 1s, timeout_step: 500ms, gossip: 10s } }
  - { group: early, count: 1, stack: [consensus_client], consensus_client: { ask: all }, workload: { requests: 1 } }
  - { group: later, count: 1, stack: [consensus_client], consensus_client: { ask: all }, workload: { requests: 1, start: 100ms } }
faults:
  - { link: partition, receivers: "replica[3]", kinds: [tendermint_proposal], when: { slot: 1, view: 0, phase: propose } }
  - behaviour: second_self
    agents: "replica[0]"
    misses: [{ kinds: [tendermint_proposal], when: { slot: 1, view: 0, phase: propose } }]
    tells:
      - { agents: ["replica[2]", "replica[3]"], kinds: [tendermint_vote], when: { slot: 1, view: 0, phase: prevote } }
      - { agents: ["replica[3]"], kinds: [tendermint_vote], when: { slot: 1, view: [1, 5, 9], phase: prevote } }
      - { agents: ["replica[2]"], kinds: [tendermint_vote], when: { slot: 1, view: [2, 6, 10], phase: prevote } }
stop_at: 200s
checks: [agreement, validity, integrity, total_order, certificates, accountability, { progress: { within: 100s } }]
