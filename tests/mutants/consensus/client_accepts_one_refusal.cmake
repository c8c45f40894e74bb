# The client accepts a refusal that only a Byzantine replica may have sent.
set(source src/protocols/consensus/consensus_client.cpp)
replace([[tally == RefusalVotes::Tally::accepted]]
        [[tally != RefusalVotes::Tally::pending]])
set(scenario tests/mutants/consensus/false_refusal.yaml)
set(checker justified_refusal)
