# The proposal of view 1 reaches nobody, and the next views build another chain. A block is decided by its descendants, not by blocks
# of the views after it: if views alone counted, replica 0 would decide what it has proposed, and the others something else.
title: HotStuff with a proposal that no block extends
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [hotstuff], hotstuff: { timeout: 100ms, reign: 1 } }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 5, every: 1s } }
faults:
  - { link: partition, senders: "replica[leader]", when: { view: 1, role: proposal } }
stop_at: 60s
checks: [agreement, validity, integrity, total_order, certificates, accountability, belief, { progress: { within: 10s } }]
