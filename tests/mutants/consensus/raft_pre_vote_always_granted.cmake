# Who hears a leader says yes all the same, so pre-votes protect nobody.
set(source src/protocols/consensus/raft/elections.cpp)
replace([[question.term > term_.number() && !hears_leader(view);]]
        [[question.term > term_.number() && (true || hears_leader(view));]])
set(scenario tests/mutants/consensus/raft_unheard_leader.yaml)
set(checker progress)
