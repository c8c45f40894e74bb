# The defaults of etcd 3.4.23. They hold on every platform, because they leave no timer or size to be derived.
# The comments name their counterparts in etcd's `embed/config.go` and `etcdserver/`.
#
# Timeouts count the ticks of each replica, and an election starts after 10 to 19 of them. Sticky replicas that have not
# yet counted enough ticks ignore an early candidate, which then needs another term.
#
# etcd compacts its log every 100,000 entries (`DefaultSnapshotCount`) down to 5,000 (`DefaultSnapshotCatchUpEntries`),
# so it keeps 5,000 to 105,000. Conclave does not model that cycle.
#
# If your clients read, add `reads: read_index`. The clients' `retry` is not a setting of etcd, so state that of your
# own application.
title: Raft with the defaults of etcd
agents:
  - group: replica
    count: 3
    stack: [raft]
    raft:
      tick: 100ms                   # TickMs
      heartbeat: 100ms              # HeartbeatTick
      election_timeout: 1s          # ElectionMs
      election_spread: 1s           # etcd adds a random time below the timeout
      check_quorum: true            # CheckQuorum
      pre_vote: false               # PreVote
      batch_bytes: 1MiB             # maxSizePerMsg
      appends_in_flight: 512        # maxInflightMsgs
      history: 55000                # the mean length of its log
      entries_per_append: 1000000   # etcd limits only bytes and messages
      entries_in_flight: 512000000
  - { group: client, stack: [consensus_client], workload: { rate: 5/s, duration: 2s } }
