# Four auctioneers at once and few bidders. Where every bid is a promise a bidder has to let three of the four auctions
# pass (compare contract_net_eager.yaml); here it bids in all of them, and is asked again when it has won.
title: four auctioneers share five bidders, with non-binding bids
seed: 7
platform: { star: { hosts: 9, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: auctioneer
    count: 4
    stack: [auctioneer]
    auctioneer:
      mechanism: confirmed_contract_net
      tasks: [{ name: scan, operations: 100Mf, result: 100kB, reserve: 80 }]
    workload: { requests: 15, every: 1s }
  - { group: bidder, count: 5, stack: [bidder], bidder: { capacity: 1 } }
stop_at: 30s
checks: [auction_holders, { auction_progress: { done: 100% } }, auction_bids, auction_awards, auction_payments]
