# A leader counts who holds an entry of an earlier term: figure 8 of the paper.
set(source src/protocols/consensus/raft/replication.cpp)
replace([[if (is_quorum(holders) && log_.term_at(index) == term_.number()) committed = index;]]
        [[if (is_quorum(holders)) committed = index;]])
set(scenario tests/mutants/consensus/raft_figure_8.yaml)
set(checker agreement)
