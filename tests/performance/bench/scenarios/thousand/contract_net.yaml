include: regions.yaml
title: 4 auctioneers sell 10 tasks per second for 20 s to 1,000 bidders, of which 100 are Byzantine
agents:
  - { group: bidder, count: 1000, stack: [bidder] }
  - group: auctioneer
    count: 4
    stack: [auctioneer]
    auctioneer: { mechanism: contract_net, tasks: [{ operations: 500Mf }] }
    workload: { arrivals: poisson, rate: 10/s, duration: 20s }
faults:
  - { link: loss, probability: 1% }
  - { link: reorder, probability: 10%, spread: 50ms }
  - { behaviour: no_show, agents: bidder, count: 2% }
  - { behaviour: overclaim, agents: bidder, count: 2% }
  - { behaviour: below_specification, agents: bidder, count: 2% }
  - { behaviour: two_bids, agents: bidder, count: 2% }
  - { behaviour: false_name, agents: bidder, count: 2% }
