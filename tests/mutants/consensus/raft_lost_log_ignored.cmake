# The leader ignores every refusal of entries that the follower has acknowledged.
set(source src/protocols/consensus/raft/snapshots.cpp)
replace([[view.now - follower.succeeded < options_.election_timeout]]
        [[view.now >= follower.succeeded]])
set(scenario tests/mutants/consensus/raft_wiped.yaml)
set(checker progress)
