# The leader of two members removes itself, and restarts while it alone holds the last entry of the change.
seed: 1
platform: { star: { hosts: 3, latency: 1ms } }
agents:
  - { group: replica, count: 2, stack: [raft], raft: { first_leader: 0 }, changes: [{ at: 500ms, remove: "replica[0]" }] }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 4, every: 300ms } }
faults:
  - { link: loss, senders: "replica[0]", from: 503ms, until: 600ms }
  - { behaviour: crash_recover, agents: "replica[0]", at: 510ms, until: 600ms }
stop_at: 6s
checks: [agreement, certificates, configuration, { progress: { within: 4s } }]
