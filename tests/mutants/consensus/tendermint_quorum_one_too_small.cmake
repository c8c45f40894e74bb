# Two quorums of this size share f replicas, and these may all be liars.
set(source src/protocols/consensus/tendermint/tendermint.cpp)
replace([[quorum_(stake_.quorum())]]
        [[quorum_(mutated("tendermint_quorum_one_too_small") ? stake_.quorum() - 1 : stake_.quorum())]])
set(scenario tests/mutants/consensus/tendermint_two_faced.yaml)
set(checker agreement)
