# The root knows how long a task will really take.
set(source src/protocols/hierarchy/team/batch_dispatcher.cpp)
replace([[choice.done = arrival + choice.takes;]]
        [[choice.done = arrival + work_time(order.task.actual_flops, workforce.kind(worker).speed) / choice.slots;]])
set(scenario tests/mutants/hierarchy/hierarchy_backfilled.yaml)
set(checker expect)
