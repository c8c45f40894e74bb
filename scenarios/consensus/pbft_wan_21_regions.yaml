# A replica in each of 21 regions around the world, and one request after the other from Ireland.
title: PBFT in 21 regions
seed: 7
platform: { file: ../../platforms/wan_21_regions.xml }
crypto: { sign: 20us, verify: 50us }
agents:
  - { group: replica, count: 21, stack: [pbft], handling: 2us, hosts: ["*-0"] }
  - { group: client, count: 1, stack: [consensus_client], hosts: ["eu-west-1-1"], workload: { requests: 10, every: 2s, payload: 512B } }
stop_at: 1min
checks: [agreement, validity, integrity, total_order, certificates, accountability, belief, { progress: { within: 3s } }]
