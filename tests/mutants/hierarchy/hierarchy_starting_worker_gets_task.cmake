# A task is bound to a worker that is still starting.
set(source src/protocols/hierarchy/team/batch_dispatcher_pool.cpp)
replace([[subordinates_.set_off(worker, !pool_->is_ready(worker));]]
        [[subordinates_.set_off(worker, !pool_->is_on(worker));]])
set(scenario tests/mutants/hierarchy/hierarchy_elastic.yaml)
set(checker capacity)
