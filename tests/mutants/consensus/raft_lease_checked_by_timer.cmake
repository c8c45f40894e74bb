# Only the periodic check of the quorum ends a lease; a read does not test it (SOFAJRaft issue 34).
set(source src/protocols/consensus/raft/reads.cpp)
replace([[view.now < lease_until_]]
        [[(options_.check_quorum || view.now < lease_until_)]])
set(scenario tests/mutants/consensus/raft_isolated_leaseholder.yaml)
set(checker belief)
