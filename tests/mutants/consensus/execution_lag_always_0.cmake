# Ordering waits for every block, whatever the lag is.
set(source src/protocols/consensus/execution_layer.cpp)
replace([[blocks_.wait_for_lag(*section_.lag)]]
        [[blocks_.wait_for_lag(0)]])
set(scenario tests/mutants/consensus/execution_lag_1.yaml)
set(checker expect)
