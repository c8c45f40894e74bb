# Only the periodic check of the quorum ends a lease; a read does not test it (SOFAJRaft issue 34).
set(source src/protocols/consensus/raft/reads.cpp)
replace([[reads_.lease_holds(view.now)]]
        [[(options_.check_quorum || reads_.lease_holds(view.now))]])
set(scenario tests/mutants/consensus/raft_isolated_leaseholder.yaml)
set(checker belief)
