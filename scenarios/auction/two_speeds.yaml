# Bidder 2 tells auctioneer 1 that it is twice as fast as it tells auctioneer 0. Each by itself could not know. They show each
# other the bids that win, and two signed bids with two speeds are proof.
title: two auctioneers detect a bidder's conflicting claims
seed: 7
platform: { star: { hosts: 9, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: auctioneer
    count: 2
    stack: [auctioneer]
    auctioneer: { mechanism: contract_net, compare: true, tasks: [{ name: job, operations: 100Mf, reserve: 80 }] }
    workload: { requests: 20, every: 1s }
  - { group: bidder, count: 7, stack: [bidder], bidder: { capacity: 2 } }
faults:
  - { behaviour: overclaim, agents: "bidder[2]", towards: ["auctioneer[1]"] }
stop_at: 60s
checks: [auction_holders, { auction_progress: { done: 100% } }, auction_bids, auction_awards, auction_payments,
         { accountability: { least: 1 } }]
