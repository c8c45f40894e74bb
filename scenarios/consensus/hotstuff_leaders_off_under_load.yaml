# Ten clients keep seven replicas busy when two hosts go off at once, both of which lead in their turns. Two of seven is what the
# others bear: each turn of a dead leader costs a timeout, and nothing that was decided gets lost.
title: two HotStuff leaders fail under load
seed: 7
platform: { star: { hosts: 17, latency: 500us, spread: 10us } }
crypto: { sign: 20us, verify: 50us }
agents:
  - { group: replica, count: 7, stack: [hotstuff], hotstuff: { f: 2, timeout: 100ms }, handling: 2us }
  - group: client
    count: 10
    stack: [consensus_client]
    consensus_client: { ask: all, retry: 300ms }
    workload: { requests: 60, every: 10ms, payload: 100B }
outages:
  - { host: host-0, at: 155ms, until: 3s }
  - { host: host-1, at: 155ms, until: 4s }
heal_at: 4s
stop_at: 20s
checks: [agreement, validity, integrity, total_order, certificates, accountability, belief, deadlock, { progress: { within: 3s } }]
