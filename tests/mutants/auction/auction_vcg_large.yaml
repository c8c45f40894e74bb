title: a lot with so many bids that auction_dominance bisects
seed: 7
platform: { star: { hosts: 17 } }
crypto: { signatures: modelled }
agents:
  - { group: auctioneer, count: 1, stack: [auctioneer], auctioneer: { mechanism: vcg, lot: 15 }, workload: { requests: 1 } }
  - { group: bidder, count: 16, stack: [bidder] }
stop_at: 1min
checks: [auction_dominance]
