# A follower votes at once after a restart, although a lease that it has acknowledged is still valid.
set(source src/protocols/consensus/raft/raft.cpp)
replace([[if (options_.reads == RaftReads::lease) heard_leader_ = view.now;]]
        [[]])
set(scenario tests/mutants/consensus/raft_follower_restarts_in_lease.yaml)
set(checker belief)
