# In the joint stage, one majority of the old and the new members together is a quorum.
set(source src/protocols/consensus/raft/reconfiguration.cpp)
replace([[  return plan_ ? plan_->is_quorum(]]
        [[  if (is_joint(configured_.stage)) {
    std::uint32_t members = 0, votes = 0;
    for (std::uint32_t rank = 0; rank < n_; rank++)
      if (plan_->is_member(rank, configured_.stage)) members++, votes += voters.contains(rank);
    return votes >= crash_quorum(members);
  }
  return plan_ ? plan_->is_quorum(]])
set(scenario scenarios/raft/joint_consensus.yaml)
set(checker certificates)
