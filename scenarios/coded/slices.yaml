# Slices of 32 KiB, each with 64 relays that are sampled by stake. A third of the peers relay nothing and the links lose 10% of
# the fragments, so some slices stay short of 32 fragments until they are repaired.
title: coded slices with silent relays and repair
seed: 1
platform: { star: { hosts: 24, latency: 10ms, bandwidth: 100Mbps } }
crypto: { signatures: modelled }
agents:
  - group: peer
    count: 24
    stack: [coded, gossip_peer]
    coded: { relays: by_stake, merge: false }
    gossip_peer: { messages: 3, publishers: 1, payload: 100kB }
faults:
  - { behaviour: withhold, agents: "peer[16..23]", kinds: [coded_relay, coded_repair] }
  - { link: loss, probability: 10% }
stop_at: 1min
checks: [coded_consistency, { coverage: { within: 10s } }]
