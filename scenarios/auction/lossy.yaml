# The contract net without acknowledgement over a bare network that loses a tenth of all messages. Some contracts are
# executed although the auctioneer believes that they have failed: the result was lost on its way (`phantoms` in the
# outcome). In one of ten awards nothing comes of it at all. Known in closed form: tests/unit/auction/auction_known_answers.cpp.
# Times are generous, so that the same can be run over a layer that sends again what was lost.
title: a contract net with 10% message loss
seed: 7
platform: { star: { hosts: 6, latency: 500us, bandwidth: 1Gbps } }
agents:
  - group: auctioneer
    count: 1
    stack: [auctioneer]
    auctioneer:
      mechanism: contract_net
      acknowledge: false
      reawards: 0
      bid_window: 5s
      grace: 5s
      tasks: [{ name: job, reserve: 80, within: 30s }]
    workload: { requests: 200, every: 100ms }
  - { group: bidder, count: 5, stack: [bidder], bidder: { capacity: 1000, margin: 20s } }
faults:
  - { link: loss, probability: 10% }
stop_at: 100s
checks: [auction_holders, auction_progress, auction_bids, auction_awards, auction_payments]
expect: { warnings: [incomplete_work] }
