# A vote leaves before it is durable, so a replica can vote twice in one term (Ongaro's thesis, section 3.8).
set(source src/protocols/consensus/raft/elections.cpp)
replace([[  store_term(view, out);
  make_durable(view, out);]]
        [[  store_term(view, out);]])
set(scenario tests/mutants/consensus/raft_voter_loses_power.yaml)
set(checker agreement)
set(explored scenarios/raft/three_replicas.yaml certificates)
