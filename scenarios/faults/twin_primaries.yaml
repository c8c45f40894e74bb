# The primary is two, and each of the two clients reaches one of them: for every sequence number there are two
# proposals, both sound and both signed. The twin of replicas 1 and 3 is a quorum with them and decides; the other has
# replica 2 alone, which can accept its proposals but never decides on them. So nothing wrong is decided, and the
# client of the lesser half is served only after a retry and a view change.
title: twin instances of the primary
seed: 7
platform: { star: { hosts: 6, latency: 500us, bandwidth: 1Gbps } }
crypto: { sign: 20us, verify: 50us }
agents:
  - { group: replica, count: 4, stack: [pbft], pbft: { f: 1 }, handling: 2us }
  - { group: client, count: 2, stack: [consensus_client], workload: { requests: 20, every: 100ms, payload: 100B } }
faults:
  - { behaviour: twins, agents: "replica[0]" }
stop_at: 10s
checks: [agreement, validity, integrity]
