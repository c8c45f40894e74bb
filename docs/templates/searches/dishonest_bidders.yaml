# A search invents no forged bids or poor results, so this scenario states them.
x-components: [auctioneer]
platform: { star: { latency: 5ms } }
agents:
  - group: buyer
    count: 2
    stack: [auctioneer]
    auctioneer: { mechanism: second_price, tasks: [{ operations: 50Mf, reserve: 60 }] }
    workload: { requests: 12, every: 500ms }
  - { group: seller, count: 5, stack: [bidder], bidder: { capacity: 2 } }
faults:
  - { behaviour: false_name, agents: "seller[0]", price: 1 }
  - { behaviour: two_bids, agents: "seller[1]" }
  - { behaviour: below_specification, agents: "seller[2]", probability: 50% }
  - { behaviour: no_show, agents: "seller[3]", probability: 50% }
explore: { schedules: 18000 }
expect: { verdict: pass }
