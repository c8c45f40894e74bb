# Ordering never waits for the executor.
set(source src/protocols/consensus/execution_layer.cpp)
replace([[blocks_.wait_for_lag(*section_.lag)]]
        [[blocks_.wait_for_lag(UINT32_MAX)]])
set(scenario tests/mutants/consensus/execution_lag_0.yaml)
set(checker expect)
