# Waku's study of 1,000 nwaku nodes on the Shadow simulator, with messages of 10 kB. No parameter is fitted to its results.
#
# The network and the 50 dialled peers are from rln-delay-simulations/shadow.yaml in waku-org/research at d7167bc, the commit of
# the raw data. The proof times are from the study's report. The GossipSub options are those of nwaku 0.21. The study does not
# state the start or the interval of the messages: here the mesh is stable first, and messages do not overlap.
title: Waku, 1,000 nodes, 10 kB
seed: 1
platform: { star: { hosts: 1000, latency: 50ms, upload: 38Mbps, download: 83Mbps } }  # 100 ms between two hosts
agents:
  - group: peer
    count: 1000
    stack: [gossipsub, gossip_peer]
    overlay: { k_out: { k: 50 } }
    gossipsub:
      d: 6
      d_low: 4
      d_high: 12
      d_out: 3
      d_lazy: 6
      gossip_factor: 25%
      heartbeat: 1s
      mcache_len: 6
      mcache_gossip: 3
      prune_backoff: 1min
      flood_publish: true
      sign: false
      publish_delay: 150ms
      validation_delay: 12ms
    gossip_peer: { messages: 10, publishers: 1, start: 5s, every: 12s, payload: 10kB }
stop_at: 125s
checks: [{ coverage: { within: 10s } }]
