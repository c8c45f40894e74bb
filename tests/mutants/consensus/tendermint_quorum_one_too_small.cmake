# Two quorums of this size share f replicas, and these may all be liars.
set(source src/protocols/consensus/tendermint/tendermint.cpp)
replace([[quorum_(n_ - most_faulty(n_))]]
        [[quorum_(n_ - most_faulty(n_) - 1)]])
set(scenario tests/mutants/consensus/tendermint_two_faced.yaml)
set(checker agreement)
