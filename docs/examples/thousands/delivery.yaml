# A thousand peers in five regions exchange unicasts while ten publishers broadcast to all of them. A tenth of the peers
# are Byzantine or crash. No timer is set. Every message between honest agents must arrive exactly once and in order.
title: exactly-once FIFO delivery among a thousand agents
seed: 7
platform: { file: platforms/wan_5_regions.xml }
crypto: { signatures: ed25519, sign: 20us, verify: 50us }
agents:
  - group: peer
    count: 1000
    stack: [exactly_once, fifo, traffic]
    handling: 2us
    traffic: { pattern: random, answers: 20%, payload: 100B }
    workload: { requests: 100, every: 100ms, payload: 1kB }
  - group: publisher
    count: 10
    stack: [exactly_once, fifo, traffic]
    handling: 2us
    hosts: [us-east-1-0, eu-north-1-0, ap-southeast-2-0, us-west-1-0, ap-northeast-1-0]
    traffic: { to: peer, pattern: all }
    workload: { requests: 40, every: 250ms, payload: 10kB }
faults:
  - { link: loss, probability: 1% }
  - { link: reorder, probability: 10%, spread: 300ms }
  - { behaviour: withhold_acks, agents: "peer[20..39]" }
  - { behaviour: false_ack, agents: "peer[260..269]", probability: 50% }
  - { behaviour: starve_window, agents: "peer[270..279]" }
  - { behaviour: slot_equivocation, agents: "peer[500..519]", probability: 20% }
  - { behaviour: sequence_jump, agents: "peer[740..749]", by: 1000, probability: 5% }
  - { behaviour: replay_late, agents: "peer[750..759]", after: 20 }
  - { behaviour: crash, agents: "peer[980..999]", at: 3s }
