# A restart with memory takes the unfinished blocks for executed.
set(source src/protocols/consensus/execution_layer.cpp)
replace([[if (restarts) blocks_.begin_again();]]
        [[if (restarts) blocks_ = {};]])
set(scenario tests/mutants/consensus/execution_restarted.yaml)
set(checker expect)
