# A proposer that has seen a polka proposes something new all the same.
set(source src/protocols/consensus/tendermint/algorithm.cpp)
replace([[lock_.note_polka(proposed->proposal->value, round_.number());]]
        [[]])
set(scenario tests/mutants/consensus/tendermint_hidden.yaml)
set(checker progress)
