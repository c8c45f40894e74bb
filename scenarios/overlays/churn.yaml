# Peers on home connections in three regions. Sessions follow a Weibull distribution, so most are short and a few are long.
title: flooding among 300 peers that leave and rejoin
seed: 1
platform:
  regions:
    names: [america, asia, europe]
    round_trips: [[30ms, 200ms, 120ms], [200ms, 80ms, 240ms], [120ms, 240ms, 20ms]]
    sizes: [100, 50, 150]
    upload: 20Mbps
    download: 50Mbps
agents:
  - group: peer
    count: 300
    stack: [flood, gossip_peer]
    overlay: { k_out: { k: 5 } }
    gossip_peer: { messages: 20, publishers: 1, payload: 10kB }
faults:
  - { behaviour: churn, agents: "peer[1..299]", up: { mean: 60s, distribution: weibull, shape: 0.5 }, down: 5s, state: lost }
stop_at: 30s
checks: [coverage]
