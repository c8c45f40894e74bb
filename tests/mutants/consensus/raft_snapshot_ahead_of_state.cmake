# A snapshot claims to include entries that the leader has not executed yet.
set(source src/protocols/consensus/raft/snapshots.cpp)
replace([[.index = executed_, .term = log_.term_at(executed_)]]
        [[.index = log_.last_index(), .term = log_.last_term()]])
set(scenario tests/mutants/consensus/raft_long_absence.yaml)
set(checker total_order)
