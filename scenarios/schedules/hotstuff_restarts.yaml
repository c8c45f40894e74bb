# Replica 0 leads views 1 to 4 and alone knows that its first block is decided: what it says in view 4 is lost. The others are
# locked on that block when they go down, one after the other, before they give up on view 3. They must remember it: if they come
# back without their locks, the next leader starts from nothing, and they decide another first block.
title: HotStuff keeps its locks across restarts
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [hotstuff], hotstuff: { timeout: 100ms } }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 3, every: 1s } }
faults:
  - { link: partition, senders: "replica[0]", when: { view: 4 } }
  - { behaviour: crash_recover, agents: "replica[1..3]", when: { view: 3, role: new_view }, lasts: 20ms }
stop_at: 60s
checks: [agreement, validity, integrity, total_order, certificates, accountability, belief, { progress: { within: 10s } }]
