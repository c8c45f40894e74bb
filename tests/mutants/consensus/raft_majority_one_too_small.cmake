# Half of the replicas are enough, so the other half can do without them.
set(source src/protocols/consensus/raft/raft.cpp)
replace([[ majority_(]]
        [[ majority_(mutated("raft_majority_one_too_small") ? crash_quorum(n_) - 1 : ]])
set(scenario tests/mutants/consensus/raft_halves.yaml)
set(checker agreement)
