# A hidden lock in every view: section 4.4 of the HotStuff paper. The leader of view 1 lacks one vote, and replica 3 votes only when
# everybody has given up: then the leader alone has the certificate of its block, and the next leader, who begins as soon as a
# quorum has given up, does not know of it. With locks on the newest certificate the one who has it refuses the next proposal, which
# so lacks a vote again, and replica 3 goes on like that for ever. HotStuff locks one block below, where a quorum knows of it.
title: HotStuff with repeatedly delayed certificates
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [hotstuff], hotstuff: { timeout: 100ms, timeout_max: 1s, leaders: [0, 1, 2] } }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 5, every: 1s } }
faults:
  - { link: partition, senders: "replica[2]", when: { view: 1, role: vote } }
  - { behaviour: withhold, agents: "replica[3]", when: { role: vote }, shown: { role: new_view } }
stop_at: 60s
checks: [agreement, validity, integrity, total_order, certificates, accountability, belief, { progress: { within: 10s } }]
