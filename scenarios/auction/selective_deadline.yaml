# For the auctioneer the bids of bidders 0 and 1 are always too late. What it loses by that is the gap to the optimum in the
# outcome. Those two see only that they have lost; auction_trust sees that they were in time. This scenario must fail.
title: an auctioneer that falsely rejects the bids of two bidders as late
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
  - { behaviour: selective_deadline, agents: auctioneer, victims: ["bidder[0]", "bidder[1]"] }
stop_at: 60s
checks: [auction_trust]
expect:
  because: the auctioneer rejects bids that were in time
  checks: { auction_trust: fail }
