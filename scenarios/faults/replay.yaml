# Half of the inputs of replica 3 make it send an old message again, of its own or of another, to anyone. A vote
# counts once for its voter, and what another has signed counts for nothing when it comes from replica 3.
title: a backup that replays messages
seed: 7
platform: { star: { hosts: 5, latency: 500us, bandwidth: 1Gbps } }
crypto: { sign: 20us, verify: 50us }
agents:
  - { group: replica, count: 4, stack: [pbft], pbft: { f: 1 }, handling: 2us }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 50, every: 100ms, payload: 100B } }
faults:
  - { behaviour: replay, agents: "replica[3]", probability: 50%, memory: 200, to: anyone }
stop_at: 10s
checks: [agreement, validity, integrity, { progress: { within: 1s } }]
