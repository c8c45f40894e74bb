# Quorums count replicas instead of their stake.
set(source src/protocols/consensus/hotstuff/hotstuff.cpp)
replace([[stake_(deployment.group),]]
        [[stake_(mutated("hotstuff_counts_heads") ? decltype(stake_)(n_) : decltype(stake_)(deployment.group)),]])
set(scenario tests/mutants/consensus/hotstuff_light_two_faced.yaml)
set(checker agreement)
