# The first message is published before any heartbeat. Each peer dials 10 others and keeps about 7 neighbours in its mesh.
# The run notes that TCP's slow start is left out; `--set network.transport=tcp` shows what it adds.
title: GossipSub among 300 peers
seed: 1
platform: { star: { hosts: 300, latency: 25ms, bandwidth: 50Mbps } }
agents:
  - group: peer
    count: 300
    stack: [gossipsub, gossip_peer]
    overlay: { k_out: { k: 10 } }
    gossip_peer: { messages: 5, payload: 100kB }
stop_at: 10s
checks: [{ coverage: { within: 2s } }]
