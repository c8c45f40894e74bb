# The deadline comes while prices still fall: they are not agreed on, and that is said.
title: Bertsekas's auction ends at its deadline
seed: 11
platform: { star: { hosts: 7, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - { group: auctioneer, count: 1, stack: [auctioneer], auctioneer: { mechanism: bertsekas, lot: 3, bid_window: 60ms }, workload: { requests: 4, every: 20s } }
  - { group: bidder, count: 6, stack: [bidder], bidder: { capacity: 5 } }
stop_at: 120s
checks: [auction_holders, auction_progress, auction_epsilon]
expect:
  verdict: fail
  because: six rounds are too few for prices to fall by steps of 0.1
  checks: { auction_epsilon: { verdict: fail, says: "before prices were agreed" } }
  values: { outcome.auction.cut_off: 4 }
