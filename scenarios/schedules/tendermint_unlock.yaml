# A lock that a later polka must release. Height 1; replicas 1, 2 and 3 propose in rounds 0, 1 and 2; Byzantine replica 0 then stops.
#
#   round 0   replica 3 misses the proposal, and of the prevote of replica 1 only replica 0 hears: these two see a polka and are
#             locked on the first value, the others precommit nil
#   round 1   replica 2 proposes a second value. Replica 0 votes for it to replicas 2 and 3, against its lock: they see a polka
#             and are locked on that one. Replica 1 does not see it. Then replica 0 stops
#
# The three who are left are a quorum only together, so replica 1 must give up its lock when it is shown the polka of round 1.
# The faults list their `kinds`, so that they spare the gossip that shows it.
title: a lock that a later polka releases
seed: 7
platform: { star: { hosts: 6, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [tendermint], tendermint: { timeout: 1s, timeout_step: 500ms, gossip: 10s } }
  - { group: early, count: 1, stack: [consensus_client], consensus_client: { ask: all }, workload: { requests: 1 } }
  - { group: later, count: 1, stack: [consensus_client], consensus_client: { ask: all }, workload: { requests: 1, start: 100ms } }
faults:
  - { link: partition, receivers: "replica[3]", kinds: [tendermint_proposal], when: { slot: 1, view: 0, phase: propose } }
  - { link: partition, senders: "replica[1]", receivers: "replica[2..3]", kinds: [tendermint_vote], when: { slot: 1, view: 0, phase: prevote } }
  - behaviour: second_self
    agents: "replica[0]"
    misses: [{ kinds: [tendermint_vote], when: { slot: 1, view: 0, phase: prevote } }]
    tells: [{ agents: ["replica[2]", "replica[3]"], kinds: [tendermint_vote], when: { slot: 1, view: 1, phase: prevote } }]
  - { behaviour: crash, agents: "replica[0]", when: { slot: 1, view: 1, phase: precommit } }
stop_at: 200s
checks: [agreement, validity, integrity, total_order, certificates, accountability, { progress: { within: 100s } }]
