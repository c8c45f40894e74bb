# Two quorums of this size share f replicas, and these may all be liars.
set(source src/protocols/consensus/hotstuff/hotstuff.cpp)
replace([[: n_ - f_)]]
        [[: mutated("hotstuff_quorum_one_too_small") ? n_ - f_ - 1 : n_ - f_)]])
set(scenario tests/mutants/consensus/hotstuff_two_faced.yaml)
set(checker agreement)
