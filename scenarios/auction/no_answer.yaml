# Bidders 1 and 4 do not answer when they have won: noticed after a tenth of a second, awarded to the next.
title: two bidders that do not answer awards
seed: 7
platform: { star: { hosts: 8, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: auctioneer
    count: 1
    stack: [auctioneer]
    auctioneer: { mechanism: contract_net, tasks: [{ name: job, operations: 100Mf, result: 100kB, reserve: 80, quality_least: 0.3 }] }
    workload: { requests: 20, every: 1s }
  - { group: bidder, count: 7, stack: [bidder] }
faults:
  - { behaviour: no_show, agents: ["bidder[1]", "bidder[4]"], stage: award }
stop_at: 60s
checks: [auction_holders, { auction_progress: { done: 100% } }, auction_bids, auction_awards, auction_payments]
