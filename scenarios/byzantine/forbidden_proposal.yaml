# Clients may ask for 1 KiB at most, and the second one asks for more. Honest replicas do not even keep that request; the primary
# does not care and proposes it. The others must refuse the proposal, say why, and find themselves another primary.
title: a primary proposes a request that the validity predicate rejects
seed: 7
platform: { star: { hosts: 6, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [pbft], pbft: { context: { payload_max: { bytes: 1KiB } }, view_timeout: 200ms } }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 10, every: 100ms, start: 100ms } }
  - { group: greedy, count: 1, stack: [consensus_client], workload: { requests: 1, payload: 2KiB } }
faults:
  - { behaviour: ignore_context, agents: "replica[0]" }
stop_at: 20s
checks: [agreement, validity, integrity, total_order, certificates, belief, { accountability: { least: 1 } }]
expect:
  values: { outcome.consensus.requests_completed: 10, work.requests.refused: 1 }
