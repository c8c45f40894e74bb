# A dead letter is declared gone although later messages must wait for it.
set(source src/protocols/delivery/ordered/dag.cpp)
replace([[    declarations_.on_end(notice, 0, envelope->sequence, timer(0), out);
]] [[    if (notice.state != "delivered") declarations_.say({notice.to, 0}, envelope->sequence, envelope->sequence + 1, out);
]])
set(scenario tests/mutants/delivery/delivery_dead_dependency.yaml)
set(checker dependency_order)
