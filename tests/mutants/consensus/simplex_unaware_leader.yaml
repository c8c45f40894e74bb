# Only replica 0 learns that view 1 is finalized, and it nullifies view 2 with the others because of a second request.
# Replica 3 misses view 1. It leads view 3, and must find out how view 1 ended.
title: a leader that has missed a finalized view
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
crypto: { signatures: modelled }
agents:
  - { group: replica, count: 4, stack: [simplex], simplex: { timeout: 100ms, resend: 1s, leaders: [0, 0, 3, 1] } }
  - { group: client, count: 1, stack: [consensus_client], consensus_client: { outstanding: 2 }, workload: { requests: 2, every: 10ms } }
faults:
  - link: loss
    receivers: "replica[3]"
    kinds: [simplex_proposal, simplex_notarize, simplex_notarization, simplex_finalize, simplex_finalization]
    when: { view: 1 }
  - { link: loss, receivers: "replica[1..2]", when: { view: 1, phase: finalize } }
  - { link: loss, senders: "replica[0]", kinds: [simplex_certificates, simplex_status], until: 1s }
  - { link: loss, when: { view: 2, role: proposal } }
stop_at: 10s
checks: [agreement, nullification, { progress: { within: 5s } }]
