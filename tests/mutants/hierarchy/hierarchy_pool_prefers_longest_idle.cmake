# The worker that has been idle longest gets the task, which keeps all of them warm.
set(source src/protocols/hierarchy/team/batch_dispatcher.cpp)
replace([[if (pool_) return choice;]]
        [[if (choice.done == best.done) Workforce::keep_better(best, choice);]])
replace([[details.cores < best.done;]] [[details.cores <= best.done;]])
set(scenario tests/mutants/hierarchy/hierarchy_elastic.yaml)
set(checker expect)
