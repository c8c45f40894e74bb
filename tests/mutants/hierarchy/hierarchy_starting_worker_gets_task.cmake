# A task is bound to a worker that is still starting.
set(source src/protocols/hierarchy/team/team_pool.cpp)
replace([[report.is_off = !pool_->is_ready(worker);]]
        [[report.is_off = !pool_->is_on(worker);]])
set(scenario tests/mutants/hierarchy/hierarchy_elastic.yaml)
set(checker capacity)
