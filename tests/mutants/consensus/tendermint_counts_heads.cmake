# Quorums count replicas instead of their stake.
set(source src/protocols/consensus/tendermint/tendermint.cpp)
replace([[stake_(deployment.group),]]
        [[stake_(mutated("tendermint_counts_heads") ? decltype(stake_)(n_) : decltype(stake_)(deployment.group)),]])
set(scenario tests/mutants/consensus/tendermint_light_majority.yaml)
set(checker certificates)
