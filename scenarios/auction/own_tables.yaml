# Four deliveries for three drones and two trucks. The drones have places and pay for the way; what each delivery costs a truck is in a
# table of its own, and one of them cannot get to the harbour.
title: tasks, a fleet and costs from tables
seed: 7
platform: { star: { hosts: 6, latency: 500us, bandwidth: 1Gbps, speed: 1Gf } }
agents:
  - group: dispatcher
    count: 1
    stack: [auctioneer]
    auctioneer: { mechanism: vcg, lot: 4, bidders: [drone, truck], tasks: tables/tasks.csv }
    workload: { requests: 1 }
  - { group: drone, count: 3, stack: [bidder], bidder: { members: tables/drones.csv, way_cost: 2 } }
  - { group: truck, count: 2, stack: [bidder], bidder: { costs: tables/trucks.csv } }
stop_at: 5min
checks: [auction_holders, { auction_progress: { done: 100% } }, auction_payments, auction_optimum, auction_dominance]
