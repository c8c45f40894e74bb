# The validators that a snapshot restores are off by one height.
set(source src/protocols/consensus/tendermint/reconfiguration.cpp)
replace([=[(*snapshot.changes)[i]]=]
        [[(*snapshot.changes)[i] - 1]])
set(scenario tests/mutants/consensus/tendermint_missed_change.yaml)
set(checker configuration)
set(explored tests/mutants/consensus/tendermint_changing.yaml configuration)
