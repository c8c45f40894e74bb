# A follower continues to use a stage whose entry a later leader has overwritten.
set(source src/protocols/consensus/raft/replication.cpp)
replace([[  configure(out);
  return index;]]
        [[  if (log_.stage_at(log_.last_index()).stage >= configured_.stage) configure(out);
  return index;]])
set(scenario tests/mutants/consensus/raft_joint_stage_overwritten.yaml)
set(checker configuration)
set(explored scenarios/raft/joint_consensus.yaml configuration)
