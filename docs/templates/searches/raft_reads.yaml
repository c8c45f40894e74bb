# Reads that bypass the log, and PreVote. It takes five replicas before a vote that is counted twice can form a majority.
x-components: [raft]
platform: { star: { latency: 1ms } }
agents:
  - group: replica
    count: 5
    stack: [raft]
    raft: { reads: read_index, pre_vote: true, history: 4, entries_per_append: 3 }
  - group: client
    count: 2
    stack: [consensus_client]
    consensus_client: { read_only: 50% }
    workload: { requests: 12, every: 100ms }
explore: { schedules: 18000 }
expect: { verdict: pass }
