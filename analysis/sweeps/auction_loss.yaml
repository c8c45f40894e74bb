# Efficiency of auctions against loss, on bare links and over exactly_once: five rules with the same tasks, costs and draws.
title: auction efficiency against loss
scenario: auction.scenario.yaml
designs:
  second price: {}
  Bertsekas: { agents.auctioneer.auctioneer.mechanism: bertsekas, agents.auctioneer.auctioneer.round: 500ms }
  contract net, weighted sum:
    { agents.auctioneer.auctioneer.mechanism: contract_net, agents.auctioneer.auctioneer.scoring: weighted_sum }
  contract net, TOPSIS:
    { agents.auctioneer.auctioneer.mechanism: contract_net, agents.auctioneer.auctioneer.scoring: topsis }
  contract net, min-max:
    { agents.auctioneer.auctioneer.mechanism: contract_net, agents.auctioneer.auctioneer.scoring: min_max }
parameters:
  - grid: { "faults[0].probability": [0%, 5%, 10%, 20%, 30%, 40%] }
  - named:
      links:
        no delivery layer: {}
        over exactly_once: { agents.auctioneer.stack: [exactly_once, auctioneer], agents.bidder.stack: [exactly_once, bidder] }
repetitions: 10
metrics:
  efficiency: 1 - outcome.auction.gap
  messages: metrics.messages_sent / performance.offered
  phantoms: outcome.auction.phantoms / performance.offered
labels: { probability: message loss, messages: messages per task, phantoms: phantoms per task }
figures:
  - y: [{ of: efficiency, unit: "%" }, { of: messages, log: true }]
    panels: links
