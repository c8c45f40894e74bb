# Ten replicas in a generated cluster of racks. The host of one replica is off for two seconds, and the access link of another
# for half a second. Eight are left, and seven are a quorum, so clients notice nothing. What the two missed they have no way to
# learn yet: state transfer comes with checkpoints.
title: PBFT recovers from outages of a host and a link
seed: 3
platform: { cluster: { racks: 5, hosts: 3 } }
crypto: { sign: 20us, verify: 50us }
agents:
  - { group: replica, count: 10, stack: [pbft], handling: 2us }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 40, every: 100ms } }
outages:
  - { host: rack-3-host-0, at: 1s, until: 3s }
  - { link: rack-2-host-2.link, at: 1500ms, until: 2s }
heal_at: 3s
stop_at: 20s
checks: [agreement, validity, integrity, total_order, certificates, accountability, belief, { progress: { within: 1s } }]
