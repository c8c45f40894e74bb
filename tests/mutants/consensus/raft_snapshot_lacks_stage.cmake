# A snapshot holds no stage, so a replica that installs one returns to the first members.
set(source src/protocols/consensus/raft/reconfiguration.cpp)
replace([[std::optional(stage_at(index))]]
        [[std::optional(RaftStage())]])
set(scenario tests/mutants/consensus/raft_snapshot_after_change.yaml)
set(checker configuration)
set(explored scenarios/raft/joint_consensus.yaml configuration)
