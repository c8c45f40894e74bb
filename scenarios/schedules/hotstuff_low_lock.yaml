# Twin instances of replica 0 lead views 1 to 4, in which replica 2 alone has the clients' requests at first. One of them grows a branch
# with replicas 2 and 3, and shows its fourth block to replica 3 only, which so commits the first. The other one knows of nothing, and
# neither does replica 1, to whom it speaks. Replica 1 leads view 5 and begins beside that branch: replicas 0 and 1 vote for it,
# and only the lock of replica 2 keeps it from a quorum. One block further down it would not.
title: twin instances of a leader extend two branches
seed: 7
platform: { star: { hosts: 6, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [hotstuff], hotstuff: { timeout: 100ms } }
  - { group: client, count: 2, stack: [consensus_client], consensus_client: { ask: all }, workload: { requests: 1 } }
faults:
  - { link: partition, senders: client, receivers: ["replica[0..1]", "replica[3]"], when: { nth: 1 } }
  - behaviour: second_self
    agents: "replica[0]"
    tells: [{ agents: ["replica[1]"] }, { agents: ["replica[2]"], when: { view: 4 } }]
    misses: [{ agents: ["replica[3]"] }]
stop_at: 100s
checks: [agreement, validity, integrity, total_order, certificates, { progress: { within: 10s } }]
