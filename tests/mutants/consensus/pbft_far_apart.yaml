# A message takes 200 ms, and a view gets 150 ms at first. Only views that grow longer get anything done.
title: replicas that are far apart and impatient
seed: 7
platform: { star: { hosts: 5, latency: 100ms } }
agents:
  - { group: replica, count: 4, stack: [pbft], pbft: { view_timeout: 150ms, resend: 1s } }
  - group: client
    count: 1
    stack: [consensus_client]
    consensus_client: { retry: 2s }
    workload: { requests: 2, every: 1s }
faults:
  - { behaviour: silent, agents: "replica[0]" }
stop_at: 1min
checks: [agreement, validity, integrity, { progress: { within: 30s } }]
