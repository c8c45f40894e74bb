# The replicas' broadcasts travel over the overlay, with retransmission on each hop. Replies to the client are unicasts.
title: PBFT over a flooded overlay
seed: 1
platform: { star: { hosts: 11, latency: 5ms } }
agents:
  - group: replica
    count: 10
    stack: [exactly_once, flood, pbft]
    overlay: { random_regular: { degree: 3 } }
  - { group: client, count: 1, stack: [exactly_once, consensus_client], workload: { requests: 3, every: 200ms } }
faults:
  - { link: loss, probability: 2% }
stop_at: 1min
checks: [agreement, validity, { progress: { within: 2s } }, { coverage: { within: 2s } }]
