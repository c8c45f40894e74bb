# A restart from disk executes the whole log again.
set(source src/protocols/consensus/execution_layer.cpp)
replace([[last_ <= recovered_;]]
        [[false;]])
set(scenario tests/mutants/consensus/execution_replayed.yaml)
set(checker expect)
