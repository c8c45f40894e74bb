# A member echoes every value that an origin says, not only the first.
set(source src/protocols/consensus/bracha.cpp)
replace([[if (!broadcast || broadcast->echoed_by.contains(view.peers.rank(view.self))) return;]]
        [[if (!broadcast) return;]])
set(scenario tests/mutants/consensus/bracha_two_minds.yaml)
set(checker reliable_broadcast)
