# A new leader leaves the joint stage at once, although that may not be committed.
set(source src/protocols/consensus/raft/elections.cpp)
replace([[  begin_reads(view, out);]]
        [[  begin_reads(view, out);
  if (is_joint(configured_.stage)) append_stage(view, configured_.stage + 1, out);]])
set(scenario tests/mutants/consensus/raft_election_in_joint_stage.yaml)
set(checker configuration)
set(explored scenarios/raft/joint_consensus.yaml configuration)
