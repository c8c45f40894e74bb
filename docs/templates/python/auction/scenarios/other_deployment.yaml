# Differs from the other scenarios in all that a mechanism could take for granted. The bidders come first, and are in three groups.
# Amounts range from fractions to thousands, and each task has its own reserve, which admits the bids of one, two or all groups.
python: [../unison.py]
platform: { star: { latency: 150ms, bandwidth: 10Mbps } }
agents:
  - { group: cheap, count: 2, stack: [bidder], bidder: { cost_least: 0.1, cost_most: 0.3, capacity: 3 } }
  - { group: dear, count: 7, stack: [bidder], bidder: { cost_least: 0.4, cost_most: 0.7, capacity: 3 } }
  - { group: luxury, count: 2, stack: [bidder], bidder: { cost_least: 2000, cost_most: 9000, capacity: 3 } }
  - group: buyer
    count: 3
    stack: [auctioneer]
    auctioneer:
      mechanism: unison
      bidders: [cheap, dear, luxury]
      tasks: [{ name: generous, reserve: 0.75 }, { name: tight, reserve: 0.35 }, { name: lavish, reserve: 25000 }]
    workload: { requests: 20, every: 1min }
checks: [auction_deletion, auction_permutation, auction_dominance]
expect: { verdict: pass }
