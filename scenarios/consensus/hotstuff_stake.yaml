# The smallest replicas are half of the group, but hold less than a third of the stake. The others go on without them.
title: HotStuff with Pareto-distributed stake survives the crash of half of its replicas
seed: 7
platform: { star: { hosts: 21, latency: 500us } }
crypto: { signatures: modelled }
agents:
  - { group: replica, count: 20, stack: [hotstuff], hotstuff: { timeout: 50ms }, stake: { distribution: pareto, shape: 1.2 } }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 20, every: 100ms } }
faults:
  - { behaviour: crash, agents: "replica[smallest stake < 1/3]", at: 500ms }
stop_at: 60s
checks: [agreement, validity, total_order, certificates, belief, { progress: { within: 10s } }]
