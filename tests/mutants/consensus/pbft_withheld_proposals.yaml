# The primary withholds its proposals from replica 3 and answers no client, so clients need the reply of replica 3. The bound on
# progress is below `view_timeout`: the proposals must come by retransmission, before replica 3 starts a view change.
title: a replica that gets proposals only from other backups
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [pbft], pbft: { view_timeout: 5s, resend: 200ms } }
  - { group: client, count: 1, stack: [consensus_client], consensus_client: { read_only: 50% }, workload: { requests: 20, every: 1s } }
faults:
  - { behaviour: withhold, agents: "replica[0]", when: { role: proposal }, to: ["replica[3]"] }
  - { behaviour: withhold, agents: "replica[0]", when: { role: reply } }
stop_at: 60s
checks: [agreement, total_order, { progress: { within: 2s } }]
