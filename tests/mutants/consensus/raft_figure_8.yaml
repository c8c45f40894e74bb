# Leaders come and go: hosts are off by turns, links lose messages, and one entry travels at a time. So leaders find entries
# of earlier terms in their logs, see a majority hold them, and stop before they have one of their own.
title: entries of earlier terms
seed: 25
platform: { star: { hosts: 7, latency: 10ms } }
agents:
  - group: replica
    count: 5
    stack: [raft]
    raft: { election_timeout: 60ms, election_spread: 60ms, heartbeat: 25ms, entries_per_append: 1 }
  - group: client
    count: 2
    stack: [consensus_client]
    consensus_client: { retry: 100ms }
    workload: { requests: 50, every: 20ms }
faults:
  - { link: loss, probability: 40%, until: 20s }
heal_at: 20s
stop_at: 25s
checks: [agreement, validity, integrity]
