# Robots bid for bundles of tasks, and exchange their bids with two neighbours until all agree on the winners.
title: five robots divide twelve tasks without an auctioneer
seed: 7
agents:
  - group: robot
    count: 5
    stack: [cbba]
    cbba: { tasks: 12, capacity: 3, travel: tour, crossing: 5s, half_life: 10s, neighbours: ring }
