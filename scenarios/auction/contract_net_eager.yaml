# The eager bidder problem: the same as confirmed_contract_net.yaml, but a bid keeps room for its task until the award.
# Five bidders with room for one task each bid in the first call that they hear and decline the other three, so tasks go
# to whoever is left, or wait for another auction. With `busy_retries: 0` those fail.
title: four auctioneers share five bidders, with binding bids
seed: 7
platform: { star: { hosts: 9, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: auctioneer
    count: 4
    stack: [auctioneer]
    auctioneer:
      mechanism: contract_net
      tasks: [{ name: scan, operations: 100Mf, result: 100kB, reserve: 80 }]
    workload: { requests: 15, every: 1s }
  - { group: bidder, count: 5, stack: [bidder], bidder: { capacity: 1 } }
stop_at: 30s
checks: [auction_holders, auction_progress, auction_bids, auction_awards, auction_payments]
