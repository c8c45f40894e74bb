# Outside the joint stage, the leader counts every holder of an entry, also newcomers and removed replicas.
set(source src/protocols/consensus/raft/replication.cpp)
replace([[if (is_quorum(holders) &&]]
        [[if ((plan_ && !is_joint(configured_.stage) ? holders.count() >= plan_->quorum(plan_->stake(configured_.stage))
                                                   : is_quorum(holders)) &&]])
set(scenario scenarios/raft/joint_consensus.yaml)
set(checker certificates)
