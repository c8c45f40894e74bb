title: an auctioneer holds 20 auctions
platform: { star: { latency: 10ms, bandwidth: 1Gbps } }
agents:
  - { group: bidder, count: 1000, stack: [bidder] }
  - { group: auctioneer, stack: [auctioneer], workload: { requests: 20, every: 500ms } }
faults:
  - { link: loss, probability: 1% }
  - { link: reorder, probability: 10%, spread: 20ms }
  - { behaviour: two_bids, agents: bidder, count: 5% }
  - { behaviour: no_show, agents: bidder, count: 5% }
