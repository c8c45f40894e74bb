# The replicas order nothing larger than 1 KiB. Two of seven are Byzantine: one proposes the larger request of the
# second client all the same, and one corrupts the bytes of its messages. The third client forges its signature. Only
# the valid requests are executed.
title: HotStuff refuses invalid and forged requests
seed: 1
agents:
  - { group: replica, count: 7, stack: [hotstuff], hotstuff: { context: { payload_max: { bytes: 1KiB } } } }
  - { group: client, stack: [consensus_client], workload: { requests: 8, every: 50ms } }
  - { group: oversized, stack: [consensus_client], workload: { requests: 1, payload: 2KiB } }
  - { group: forger, stack: [consensus_client], workload: { requests: 1 } }
faults:
  - { behaviour: ignore_context, agents: "replica[1]" }
  - { behaviour: corrupt_bytes, agents: "replica[2]" }
  - { behaviour: forge_signature, agents: forger }
stop_at: 10s
checks: [agreement, validity, integrity, certificates, accountability]
expect:
  values: { outcome.consensus.requests_completed: 8, outcome.consensus.accusations: 15, work.requests.refused: 1 }
