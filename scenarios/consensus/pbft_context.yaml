# Replicas order nothing larger than 1 KiB, whoever asks for it: the second client asks for more, and is refused. The
# others take no notice of it.
title: PBFT with a validity predicate that rejects large requests
seed: 7
platform: { star: { hosts: 6, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [pbft], pbft: { context: { payload_max: { bytes: 1KiB } } } }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 10, payload: 1KiB } }
  - { group: glutton, count: 1, stack: [consensus_client], workload: { requests: 1, payload: 2KiB } }
stop_at: 4s
checks: [agreement, validity, integrity, total_order, certificates, accountability]
expect:
  values: { work.requests.completed: 10, work.requests.refused: 1 }
