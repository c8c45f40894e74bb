# Efficiency of auctions against loss, on bare links and over exactly_once: five rules with the same tasks, costs and draws.
title: auction efficiency against loss
scenario: auction.scenario.yaml
parameters:
  - list:
      - { agents.auctioneer.stack: [auctioneer], agents.bidder.stack: [bidder] }
      - { agents.auctioneer.stack: [exactly_once, auctioneer], agents.bidder.stack: [exactly_once, bidder] }
  - variants:
      - agents.auctioneer.auctioneer.mechanism: second_price
        agents.auctioneer.auctioneer.scoring: weighted_sum
      - agents.auctioneer.auctioneer.mechanism: contract_net
        agents.auctioneer.auctioneer.scoring: [weighted_sum, topsis, min_max]
      - agents.auctioneer.auctioneer.mechanism: bertsekas
        agents.auctioneer.auctioneer.scoring: weighted_sum
        agents.auctioneer.auctioneer.round: 500ms
  - grid:
      faults[0].probability: [0%, 5%, 10%, 20%, 30%, 40%]
repetitions: 10
metrics:
  gap: outcome.auction.gap
  done: outcome.auction.done
  phantoms: outcome.auction.phantoms
  tasks: outcome.auction.tasks
  messages: metrics.messages_sent
