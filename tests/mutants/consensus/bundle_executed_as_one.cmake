# The executor charges a bundle like one transaction.
set(source src/protocols/consensus/service.cpp)
replace([[.transactions = request->transactions}]]
        [[.transactions = std::nullopt}]])
set(scenario tests/mutants/consensus/bundles_filling.yaml)
set(checker expect)
