# Bidder 3 promises perfect quality and twice its speed. It wins at first; each result is below what it promised and not
# paid, and soon its promises are discounted (capability_assessed in the trace) and others win.
title: a bidder that overstates its capabilities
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
  - { behaviour: overclaim, agents: "bidder[3]" }
stop_at: 60s
checks: [auction_holders, { auction_progress: { done: 100% } }, auction_bids, auction_awards, auction_payments]
