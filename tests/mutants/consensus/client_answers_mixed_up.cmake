# A late answer to a question counts as one to the request that has followed it.
set(source src/protocols/consensus/consensus_client.cpp)
replace([[number(view, rank) | kQuestion]]
        [[number(view, rank)]])
set(scenario tests/mutants/consensus/pbft_late_answers.yaml)
set(checker belief)
