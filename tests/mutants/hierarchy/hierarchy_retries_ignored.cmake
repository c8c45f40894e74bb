# The root gives a task up at its first failed execution, so one fault stops a whole backlog.
set(source src/protocols/hierarchy/root/root_office.cpp)
replace([[(!result.tried || jobs_.count_failure(result.name) < retries_)]]
        [[(!result.tried || jobs_.count_failure(result.name) >= retries_)]])
set(scenario tests/mutants/hierarchy/hierarchy_lost_sales.yaml)
set(checker completion)
