# A late answer to a question counts as one to the request that has followed it.
set(source src/protocols/consensus/consensus_client.cpp)
replace([[number(view, request) | kQuestion]]
        [[number(view, request)]])
set(scenario tests/mutants/consensus/pbft_late_answers.yaml)
set(checker belief)
