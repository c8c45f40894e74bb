include: regions.yaml
title: 1,000 HotStuff replicas, of which 100 are Byzantine, order 20 requests per second for 20 s
# All replicas broadcast at once when a leader times out. The message model warns if that exceeds a link between regions.
platform: { regions: { core_bandwidth: 100Gbps } }
agents:
  - { group: replica, count: 1000, stack: [hotstuff] }
  - { group: client, count: 4, stack: [consensus_client], workload: { arrivals: poisson, rate: 20/s, duration: 20s, payload: 256B } }
faults:
  - { link: loss, probability: 1% }
  - { link: reorder, probability: 10%, spread: 50ms }
  - { behaviour: silent, agents: replica, count: 4% }
  - { behaviour: equivocate, agents: replica, count: 3% }
  - { behaviour: withhold_votes, agents: replica, count: 3% }
