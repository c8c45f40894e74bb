# A replica stops campaigning as soon as its log holds its removal, although no other replica may have that entry.
set(source src/protocols/consensus/raft/reconfiguration.cpp)
replace([[view.peers.rank(view.self), needed_stage())]]
        [[view.peers.rank(view.self), configured_.stage)]])
set(scenario tests/mutants/consensus/raft_removal_only_at_leader.yaml)
set(checker progress)
set(explored tests/mutants/consensus/raft_leader_leaves_pair.yaml progress)
