# A majority is everyone, so one replica that is off stops them all.
set(source src/protocols/consensus/raft/raft.cpp)
replace([[ majority_(]]
        [[ majority_(mutated("raft_majority_of_all") ? n_ : ]])
set(scenario scenarios/consensus/raft_crashes.yaml)
set(checker progress)
