# One request among a thousand replicas that only crash: an election, its no-op and the request, each 999 messages and their
# answers. Terms are long, so that heartbeats do not count.
title: 1,000 Raft replicas agree on one request
seed: 1
platform: { star: { hosts: 1001, latency: 500us, spread: 100ns, bandwidth: 1Gbps } }
crypto: { signatures: modelled }
agents:
  - { group: replica, count: 1000, stack: [raft], raft: { election_timeout: 500ms, election_spread: 2s, heartbeat: 400ms } }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 1 }, consensus_client: { retry: 10s } }
stop_at: 5s
checks: [agreement, validity, integrity, total_order, { certificates: { quorum: majority } }, belief, { progress: { within: 3s } }]
