title: qualities on a scale from 1 to 5
agents:
  - { group: auctioneer, stack: [auctioneer], workload: { requests: 5, every: 1s } }
  - { group: bidder, count: 3, stack: [bidder], bidder: { quality_least: 2, quality_most: 5 } }
checks: [{ auction_progress: { done: 100% } }]
