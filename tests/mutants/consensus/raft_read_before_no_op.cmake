# A new leader reads at its old commit index, before it has committed an entry of its own term (etcd issue 7331).
set(source src/protocols/consensus/raft/reads.cpp)
replace([[return log_.term_at(commit_) == term_.number();]]
        [[return log_.term_at(commit_) <= term_.number();]])
set(scenario tests/mutants/consensus/raft_read_at_new_leader.yaml)
set(checker belief)
set(explored scenarios/raft/three_replicas.yaml belief)
