# Five auctioneers, one in each region, sell 100 tasks to 1,000 bidders. 10% of the bidders are Byzantine, and one auctioneer
# crashes in the middle of an auction. No timer is set. Every task of the other auctioneers is done.
title: 1,000 bidders in five regions, 100 of them Byzantine
seed: 7
platform:
  regions:
    names: [us-east, us-west, europe, tokyo, sydney]
    round_trips:
      - [4ms, 64ms, 112ms, 148ms, 200ms]
      - [64ms, 4ms, 172ms, 108ms, 140ms]
      - [112ms, 172ms, 4ms, 246ms, 272ms]
      - [148ms, 108ms, 246ms, 4ms, 106ms]
      - [200ms, 140ms, 272ms, 106ms, 4ms]
    hosts: 201
crypto: { signatures: modelled, sign: 20us, verify: 50us }
agents:
  - { group: bidder, count: 1000, stack: [bidder], handling: 2us, bidder: { capacity: 10 } }
  - group: auctioneer
    count: 5
    stack: [auctioneer]
    handling: 2us
    hosts: ["*-200"]
    auctioneer: { mechanism: contract_net, tasks: [{ name: job, operations: 200Mf, input: 100kB, result: 100kB }] }
    workload: { requests: 20, every: 2s }
faults:
  - { link: loss, probability: 1% }
  - { link: reorder, probability: 10%, spread: 50ms }
  - { behaviour: crash, agents: "auctioneer[0]", at: 10200ms }
  - { behaviour: no_show, agents: ["bidder[10..13]", "bidder[210..213]", "bidder[410..413]", "bidder[610..613]", "bidder[810..813]"] }
  - { behaviour: shade_bids, factor: 0.1, agents: ["bidder[10..13]", "bidder[410..413]"] }      # so that some of those win
  - { behaviour: overclaim, agents: ["bidder[14..17]", "bidder[214..217]", "bidder[414..417]", "bidder[614..617]", "bidder[814..817]"] }
  - { behaviour: below_specification, agents: ["bidder[18..21]", "bidder[218..221]", "bidder[418..421]", "bidder[618..621]", "bidder[818..821]"] }
  - { behaviour: two_bids, agents: ["bidder[22..25]", "bidder[222..225]", "bidder[422..425]", "bidder[622..625]", "bidder[822..825]"] }
  - { behaviour: false_name, agents: ["bidder[26..29]", "bidder[226..229]", "bidder[426..429]", "bidder[626..629]", "bidder[826..829]"] }
