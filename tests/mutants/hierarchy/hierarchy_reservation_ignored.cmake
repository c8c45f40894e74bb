# Any task that fits may start on the reserved worker.
set(source src/protocols/hierarchy/team/batch_dispatcher.cpp)
replace([[if (rules_.backfills && !reserved) reserved = reserve(view.now, *order);]]
        [[]])
set(scenario tests/mutants/hierarchy/hierarchy_backfilled.yaml)
set(checker expect)
