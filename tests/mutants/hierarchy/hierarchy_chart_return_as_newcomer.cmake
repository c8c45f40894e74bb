# A manager that returns joins as a worker.
set(source src/protocols/hierarchy/root/reorganiser.cpp)
replace([[if (has_chart()) return restore_chart(view, out);]]
        [[]])
set(scenario tests/mutants/hierarchy/hierarchy_charted.yaml)
set(checker expect)
