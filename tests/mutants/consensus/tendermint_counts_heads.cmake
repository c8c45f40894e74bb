# Quorums count replicas instead of their stake.
set(source src/protocols/consensus/tendermint/tendermint.cpp)
replace([[: Stake(deployment.group)),]]
        [[: mutated("tendermint_counts_heads") ? Stake(n_) : Stake(deployment.group)),]])
set(scenario tests/mutants/consensus/tendermint_light_majority.yaml)
set(checker certificates)
