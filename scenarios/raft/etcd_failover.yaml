# etcd's default timing: ticks of 100 ms, timeouts of 10 to 19 ticks, and no votes for 10 ticks after hearing the leader.
# Replicas are 10 ms apart. `analysis/raft_failover.py` runs this with many seeds and compares it with real etcd.
title: Raft with etcd's timers, the idle leader crashes
seed: 1
platform: { star: { hosts: 6, latency: 5ms } }
agents:
  - group: replica
    count: 5
    stack: [raft]
    raft: { tick: 100ms, heartbeat: 100ms, election_timeout: 1s, election_spread: 1s, check_quorum: true }
  - { group: client, count: 1, stack: [consensus_client], workload: { requests: 2, every: 6s, start: 3s } }
faults:
  - { behaviour: crash, agents: "replica[leader]", at: 6s }
stop_at: 16s
checks: [agreement, certificates]
