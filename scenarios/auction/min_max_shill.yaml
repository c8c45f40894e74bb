# Scores by min_max hang on the bids received. Bidder 6 bids at the reserve and with the least quality, cannot win, and
# changes who does. This scenario must fail: the checker names the losing bid without which another would have won.
title: a shill bid changes the winner under min-max scoring
seed: 7
platform: { star: { hosts: 8, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: auctioneer
    count: 1
    stack: [auctioneer]
    auctioneer: { mechanism: contract_net, scoring: min_max, risk_aversion: 0, criteria: [{ of: cost, unit: EUR, better: lower, most: 100, weight: 0.5 }, { of: quality, unit: share, most: 1, weight: 0.5 }], tasks: [{ name: job, reserve: 100 }] }
    workload: { requests: 20, every: 1s }
  - { group: bidder, count: 7, stack: [bidder] }
faults:
  - { behaviour: shill, agents: "bidder[6]" }
stop_at: 60s
checks: [{ auction_deletion: { all: true } }]
expect:
  because: a losing bid changes the winner
  checks: { auction_deletion: fail }
