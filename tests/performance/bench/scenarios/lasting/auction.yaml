include: regions.yaml
title: five auctioneers sell two tasks per second, with their data
crypto: { sign: 25us, verify: 60us }
agents:
  - { group: bidder, count: 1000, stack: [bidder], handling: 5us }
  - group: seller
    count: 5
    stack: [auctioneer]
    handling: 5us
    auctioneer: { mechanism: contract_net, tasks: [{ operations: 2Gf, input: 200kB, result: 20kB }] }
    workload: { arrivals: poisson, rate: 2/s, duration: 60s }
faults:
  - { link: loss, probability: 1% }
  - { link: reorder, probability: 5%, spread: 30ms }
  - { behaviour: crash, agents: bidder, count: 3%, at: 5s }
  - { behaviour: omit, agents: bidder, count: 2%, sends: 20% }
  - { behaviour: delay, agents: bidder, count: 2%, by: 10ms, spread: 200ms }
  - { behaviour: no_show, agents: bidder, count: 3% }
