# Searches for a wrong award or payment while bids are lost or late, and two buyers compete for the same bidders.
python: [../unison.py]
platform: { star: { latency: 5ms } }
agents:
  - group: auctioneer
    count: 2
    stack: [auctioneer]
    auctioneer: { mechanism: unison, tasks: [{ reserve: 60 }] }
    workload: { requests: 3, every: 500ms }
  - { group: bidder, count: 3, stack: [bidder], bidder: { capacity: 2 } }
checks: [auction_deletion, auction_permutation, auction_dominance]
explore: { schedules: 2000 }
expect: { verdict: pass }
