# The latency of a transaction leaves out its wait for the bundle.
set(source src/protocols/consensus/bundler.cpp)
replace([[.number = number, .request = number}]]
        [[.number = number, .request = 0}]])
set(scenario tests/mutants/consensus/bundles_filling.yaml)
set(checker expect)
