# The cheap bidder needs 15 s for a task that is due in 9 s. Its offers do not enter the rounds, so the other bidder wins at the
# first call.
title: Bertsekas's auction leaves out a bidder that is too slow
seed: 7
platform: { star: { hosts: 3, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: auctioneer
    count: 1
    stack: [auctioneer]
    auctioneer: { mechanism: bertsekas, bid_window: 2s, epsilon: 5, tasks: [{ operations: 1Gf, due: 9s }] }
    workload: { requests: 1 }
  - { group: bidder, count: 2, stack: [bidder], bidder: { members: [{ speed: 100Mf, cost: 10 }, { speed: 1Gf, cost: 40 }] } }
stop_at: 60s
checks: [auction_holders, auction_progress, auction_payments]
expect:
  values: { outcome.auction.done: 1, outcome.auction.waste.repeated_calls: 0 }
