# Raft on the switch of pbft_lan.yaml: what it costs to bear crashes only. No votes travel but the followers' answers.
title: Raft with 16 replicas on a LAN
seed: 7
platform: { file: ../../platforms/lan_star.xml }
crypto: { signatures: modelled, sign: 20us, verify: 50us }
agents:
  - { group: replica, count: 16, stack: [raft], raft: { f: 7 }, handling: 2us }
  - group: client
    count: 16
    stack: [consensus_client]
    consensus_client: { retry: 1s }
    workload: { requests: 20, every: 100ms, payload: 512B }
stop_at: 10s
checks: [agreement, validity, integrity, total_order, { certificates: { quorum: majority } }, belief, deadlock, { progress: { within: 2s } }]
