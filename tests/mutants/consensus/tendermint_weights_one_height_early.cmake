# A change decided at height H applies from H + 1.
set(source src/protocols/consensus/tendermint/validators.cpp)
replace([[+ kDelay > height]]
        [[+ 1 > height]])
set(scenario tests/mutants/consensus/tendermint_changing.yaml)
set(checker configuration)
