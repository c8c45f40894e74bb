# The defaults of CometBFT 0.38.17. They hold on every platform, because they leave no timer or size to be derived.
# The comments name their counterparts in CometBFT's `config/config.go` and `types/params.go`.
#
# The value of `gossip` is only the nearest counterpart. CometBFT also forwards missing votes continuously, whereas
# Conclave's replicas ask for them. Two limits of its connections are not modelled: the rate of 5,120,000 B/s, at which
# a full block takes 4.3 s, and the `FlushThrottleTimeout` of 100 ms.
#
# CometBFT executes a block before it begins the next height, which is the group's `execution` with `lag: 0`. It counts
# `timeout_commit` from the decision, and Conclave from the end of the execution, so subtract a block's execution time
# from that option.
title: Tendermint with the defaults of CometBFT
agents:
  - group: replica
    count: 4
    stack: [tendermint]
    tendermint:
      timeout_propose: 3s     # TimeoutPropose
      timeout_prevote: 1s     # TimeoutPrevote
      timeout_precommit: 1s   # TimeoutPrecommit
      timeout_commit: 1s      # TimeoutCommit
      timeout_step: 500ms     # TimeoutProposeDelta, and the deltas of both votes
      batch_bytes: 21MiB      # MaxBytes of a block
      batch: 5000             # Size of the mempool
      gossip: 2s              # PeerQueryMaj23SleepDuration
      timeout: 1s             # the three timeouts of the phases replace it
      timeout_max: 1h         # CometBFT has no limit
      history: 1000000000     # it prunes no blocks unless the application asks
  - { group: client, stack: [consensus_client], workload: { rate: 5/s, duration: 2s } }
