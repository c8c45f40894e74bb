# A replica in each of five regions of a public cloud, with timeouts to match. The leader needs the nearer two of four: the
# farther half of the world does not slow it down.
title: Raft in five regions
seed: 7
platform: { file: ../../platforms/wan_5_regions.xml }
agents:
  - group: replica
    count: 5
    stack: [raft]
    raft: { election_timeout: 1s, election_spread: 1s, heartbeat: 200ms, pre_vote: true, check_quorum: true }
    handling: 2us
    hosts: ["*-0"]
  - group: client
    count: 2
    stack: [consensus_client]
    hosts: ["us-east-1-2", "ap-northeast-1-2"]
    consensus_client: { retry: 3s }
    workload: { requests: 20, every: 1s, payload: 512B }
stop_at: 1min
checks: [agreement, validity, integrity, { progress: { within: 3s } }]
