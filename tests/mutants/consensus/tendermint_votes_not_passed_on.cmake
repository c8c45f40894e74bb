# Who is stuck gets proposals that it lacks, but no votes.
set(source src/protocols/consensus/tendermint/gossip.cpp)
replace([[if (!missing.votes.empty() || !missing.proposals.empty())]]
        [[missing.votes.clear();
  if (!missing.proposals.empty())]])
set(scenario scenarios/schedules/tendermint_hidden_locks.yaml)
set(checker progress)
