# In this ring each peer has four neighbours. Those of peer[20] do not forward, so it receives nothing.
title: Byzantine neighbours eclipse a peer
seed: 1
platform: { star: { hosts: 40, latency: 10ms } }
agents:
  - group: peer
    count: 40
    stack: [flood, gossip_peer]
    overlay: { small_world: { degree: 4, rewire: 0% } }
    gossip_peer: { messages: 1 }
faults:
  - { behaviour: no_forward, agents: ["peer[18..19]", "peer[21..22]"] }
stop_at: 1min
checks: [{ coverage: { within: 1s } }]
expect:
  verdict: fail
  because: no path of truthful peers leads to peer[20]
  checks: { coverage: { verdict: fail, says: "peer[20] is reachable only through Byzantine peers" } }
  warnings: [incomplete_work]
