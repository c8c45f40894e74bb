# What two leaders gave a place is executed twice.
set(source src/protocols/consensus/raft/replication.cpp)
replace([[if (request.number <= answered.executed) return;  // two leaders have given it a place]]
        [[]])
set(scenario tests/mutants/consensus/raft_unanswered.yaml)
set(checker integrity)
