# GossipSub beside Waku's study of 1,000 nodes, for docs/validation/gossipsub.md.
title: Latency from publication to receipt
scenario: ../../scenarios/published/waku_500kB.yaml
designs:
  Conclave: {}
  # Shadow's TCP does not restart after idle, and nim-libp2p limits flood publishing by an assumed bandwidth.
  Conclave with TCP: { network: { transport: tcp, idle_restart: false }, agents.peer.gossipsub.flood_bandwidth: 100Mbps }
parameters:
  - named:
      size:
        10 kB: { agents.peer.gossip_peer.payload: 10kB }
        500 kB: {}
        first of 500 kB: { agents.peer.gossip_peer.messages: 1, stop_at: 17s }
repetitions: 3
metrics:
  minimum: outcome.gossip.latency_ns.least
  mean: outcome.gossip.latency_ns.mean
  median: outcome.gossip.latency_ns.median
  p95: outcome.gossip.latency_ns.p95
labels: { size: messages, p95: 95th percentile }
references:
  minimum: &waku { Waku: { file: ../published/waku.csv } }
  mean: *waku
  median: *waku
  p95: *waku
figures:
  - y: [{ of: mean, label: mean latency }, p95]
