# The root remembers only the latest worker that a task has lost.
set(source src/protocols/hierarchy/root/detail/worker_losses.cpp)
replace([[std::set<Loss>& of_task = losses_[task];]]
        [[std::set<Loss>& of_task = losses_[task] = {};]])
set(scenario tests/mutants/hierarchy/hierarchy_poisoned.yaml)
set(checker completion)
