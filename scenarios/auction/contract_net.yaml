# The contract net, all parts of it. An auctioneer awards a task a second to one of six bidders by cost, quality,
# performance, reliability and innovation. The work is done on the winner's host. The first awards go by promises, later
# ones by experience: compare `capability_assessed` of the first and the last auction in the trace.
title: a contract net among six bidders
seed: 7
platform: { star: { hosts: 7, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: auctioneer
    count: 1
    stack: [auctioneer]
    auctioneer:
      mechanism: contract_net
      scoring: weighted_sum
      tasks:
        - { name: render, operations: 200Mf, spread: 50%, input: 1MB, result: 500kB, reserve: 80, quality_least: 0.5 }
        - { name: index, operations: 50Mf, result: 100kB, reserve: 60 }
    workload: { requests: 20, every: 1s }
  - { group: bidder, count: 6, stack: [bidder], handling: 10us }
stop_at: 40s
checks: [auction_holders, { auction_progress: { done: 100% } }, auction_bids, auction_awards, auction_payments, auction_deletion,
         auction_permutation]
