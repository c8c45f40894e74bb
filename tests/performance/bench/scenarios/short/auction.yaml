title: 30 bidders compete for 100 tasks
seed: 1
platform: { star: { hosts: 31 } }
agents:
  - { group: bidder, count: 30, stack: [bidder], bidder: {capacity: 4} }
  - { group: client, count: 1, stack: [auctioneer], auctioneer: { mechanism: contract_net, tasks: [{ operations: 200Mf }] }, workload: { requests: 100, rate: 2/s, arrivals: poisson } }
stop_at: 10h
checks: [auction_holders, auction_progress, auction_awards, auction_payments]
