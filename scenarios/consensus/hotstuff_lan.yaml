# Chained HotStuff on the switch of pbft_lan.yaml: fifteen proposals and votes a view instead of four hundred votes a slot, and
# seven message delays instead of three, which cost little here.
title: HotStuff with 16 replicas on a LAN
seed: 7
platform: { file: ../../platforms/lan_star.xml }
crypto: { signatures: modelled, sign: 20us, verify: 50us }
agents:
  - { group: replica, count: 16, stack: [hotstuff], hotstuff: { f: 5 }, handling: 2us }
  - group: client
    count: 16
    stack: [consensus_client]
    consensus_client: { ask: all, retry: 1s }
    workload: { requests: 20, every: 100ms, payload: 512B }
stop_at: 10s
checks: [agreement, validity, integrity, total_order, certificates, accountability, belief, deadlock, { progress: { within: 2s } }]
