# The prepares of replica 3 are not signed, and those of replicas 1 and 2 do not reach each other. So neither is prepared
# in view 0; who believes to be has a certificate that proves nothing, and looks like a liar.
title: a backup that does not sign its votes
seed: 7
platform: { star: { hosts: 5, latency: 500us } }
agents:
  - { group: replica, count: 4, stack: [pbft], pbft: { view_timeout: 500ms, resend: 200ms } }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 1 } }
faults:
  - { behaviour: unsigned_voter, agents: "replica[3]" }
  - { link: loss, kinds: [prepare], between: ["replica[1]", "replica[2]"], until: 3s }
  - { link: loss, kinds: [commit], until: 600ms }
heal_at: 3s
stop_at: 10s
checks: [agreement, validity, integrity, accountability]
