# The weights change, but the quorum stays that of the first validators.
set(source src/protocols/consensus/tendermint/reconfiguration.cpp)
replace([[quorum_ = stake_.quorum();]]
        [[]])
set(scenario tests/mutants/consensus/tendermint_changing.yaml)
set(checker certificates)
