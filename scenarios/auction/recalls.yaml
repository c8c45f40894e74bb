# The two cheap bidders never start their work, and each auction may make only one award. Each recall leaves out the bidders that
# have failed, so the third auction finds the honest one.
title: recalls leave out the bidders that have failed
seed: 7
platform: { star: { hosts: 4, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: auctioneer
    count: 1
    stack: [auctioneer]
    auctioneer: { reawards: 0, recalls: 4, tasks: [{ operations: 100Mf }] }
    workload: { requests: 1 }
  - { group: bidder, count: 3, stack: [bidder], bidder: { members: [{ cost: 10 }, { cost: 20 }, { cost: 90 }] } }
faults:
  - { behaviour: no_show, agents: "bidder[0..1]" }
stop_at: 60s
checks: [auction_holders, auction_progress, auction_payments]
expect:
  values: { outcome.auction.done: 1, outcome.auction.awards: 3, outcome.auction.waste.repeated_calls: 2 }
