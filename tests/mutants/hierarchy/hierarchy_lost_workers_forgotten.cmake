# The root remembers only the latest worker that a task has lost.
set(source src/protocols/hierarchy/root/root_office.cpp)
replace([[auto& losses = lost_workers_[name];]]
        [[auto& losses = lost_workers_[name] = {};]])
set(scenario tests/mutants/hierarchy/hierarchy_poisoned.yaml)
set(checker completion)
