# Bids in rounds are signed like any other: what bidder 0 asks for in the names of others does not count, and the prices that
# are agreed on are those of the honest bidders' own.
title: Bertsekas's auction with bids under false names
seed: 7
platform: { star: { hosts: 8, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: auctioneer
    count: 1
    stack: [auctioneer]
    auctioneer: { mechanism: bertsekas, lot: 4, bid_window: 5s, epsilon: 0.5, tasks: [{ name: leg, operations: 50Mf, reserve: 60 }] }
    workload: { requests: 5, every: 6s }
  - { group: bidder, count: 7, stack: [bidder], bidder: { cost_least: 10, cost_most: 70, capacity: 8 } }
faults:
  - { behaviour: false_name, agents: "bidder[0]", price: 1 }
stop_at: 60s
checks: [auction_holders, auction_progress, auction_bids, auction_payments, auction_epsilon]
