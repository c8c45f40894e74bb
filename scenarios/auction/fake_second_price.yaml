# The auctioneer pays what the winner asked for and says that the next bid was just above. No bidder can see it, for bids are
# sealed; auction_trust sees the envelopes. This scenario must fail.
title: an auctioneer that misreports the second price
seed: 7
platform: { star: { hosts: 8, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: auctioneer
    count: 1
    stack: [auctioneer]
    auctioneer: { mechanism: second_price, tasks: [{ name: job, operations: 100Mf, reserve: 60 }] }
    workload: { requests: 20, every: 1s }
  - { group: bidder, count: 7, stack: [bidder] }
faults:
  - { behaviour: fake_second_price, agents: auctioneer }
stop_at: 60s
checks: [auction_trust]
expect:
  because: the auctioneer misreports the second price
  checks: { auction_trust: fail }
