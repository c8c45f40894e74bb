# replica[0] and replica[1] do not hear each other. replica[2] loses power after it has voted for replica[0], and
# is back when replica[1] asks for its vote in the same term. Each candidate gets a request of another client.
title: a voter loses power
seed: 2
platform: { star: { hosts: 5, latency: 1ms } }
agents:
  - { group: replica, count: 3, stack: [raft], raft: { election_timeout: 1s, election_spread: 1s }, disk: { sync: 2ms } }
  - { group: client, count: 2, stack: [consensus_client], consensus_client: { retry: 200ms }, workload: { requests: 2 } }
faults:
  - { link: partition, between: ["replica[0]", ["replica[1]", "client[1]"]], until: 4s }
  - { link: partition, between: ["replica[1..2]", "client[0]"], until: 4s }
  - { link: loss, senders: "replica[0]", kinds: [append_entries], until: 2500ms }
  - { behaviour: power_failure, agents: "replica[2]", at: 1500ms, lasts: 10ms, keeps: 0 }
heal_at: 4s
stop_at: 10s
checks: [agreement, certificates, { progress: { within: 5s } }]
