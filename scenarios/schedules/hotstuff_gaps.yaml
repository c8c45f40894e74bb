# Two branches that grow in turn. Whoever has collected the votes for a block is heard by nobody in the view after it, so it alone
# knows the certificate:
#
#   view 1   replica 0 proposes b; replica 1 has its certificate
#   view 3   replica 0 knows of none and proposes c beside b, which replica 1 misses; replica 2 has its certificate
#   view 5   replica 1 proposes b' after b, which replica 2 misses, and has its certificate: two blocks in a row
#   view 7   replica 2 proposes c' after c, which is newer than b, replica 1 is cut off, and has its certificate: two in a row
#
# The faults list their kinds, so that a replica can fetch the blocks later.
# Only blocks of views in a row may count for a decision. Early Fast-HotStuff decided b at replica 1 and c at replica 2.
title: HotStuff with two branches that have gaps in their views
seed: 7
platform: { star: { hosts: 6, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [hotstuff], hotstuff: { timeout: 100ms, reign: 1, leaders: [0, 1, 0, 2, 1, 1, 2, 2] } }
  - { group: early, count: 1, stack: [consensus_client], workload: { requests: 1 } }
  - { group: later, count: 1, stack: [consensus_client], workload: { requests: 1, start: 50ms } }
faults:
  - link: partition
    senders: "replica[1]"
    when: { view: [2, 6] }
    kinds: &steps [hotstuff_proposal, hotstuff_vote, hotstuff_new_view]
  - { link: partition, senders: "replica[2]", when: { view: 4 }, kinds: *steps }
  - { link: partition, receivers: "replica[1]", when: { view: 3, role: proposal }, kinds: *steps }
  - { link: partition, receivers: "replica[2]", when: { view: 5, role: proposal }, kinds: *steps }
  - { link: partition, between: ["replica[1]", ["replica[0]", "replica[2..3]"]], when: { view: 7..8 }, kinds: *steps }
stop_at: 200s
checks: [agreement, validity, integrity, total_order, certificates, accountability, belief, { progress: { within: 100s } }]
