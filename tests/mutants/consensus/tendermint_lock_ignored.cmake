# A replica prevotes for what is proposed, whatever it is locked on.
set(source src/protocols/consensus/tendermint/algorithm.cpp)
replace([[lock_.allows(proposed.digest, valid_round)]]
        [[true]])
set(scenario tests/mutants/consensus/tendermint_locked.yaml)
set(checker agreement)
