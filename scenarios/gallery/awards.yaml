# Contracts travel exactly once, in one order for each auction. The bidding is best effort: a lost bid only leaves the seller with
# one offer less. Every task is still done, with less than half of the messages.
title: awards are reliable and bids are not
platform: { star: { latency: 10ms } }
messages:
  - { kinds: [call_for_bids, bid, bid_declined, bid_rejected], delivery: best_effort }
  - { conversation: auction }
agents:
  - group: seller
    stack: [exactly_once, fifo, auctioneer]
    auctioneer: { tasks: [{ operations: 100Mf }] }
    workload: { requests: 50, every: 500ms }
  - { group: bidder, count: 20, stack: [exactly_once, fifo, bidder] }
faults:
  - { link: loss, probability: 10% }
