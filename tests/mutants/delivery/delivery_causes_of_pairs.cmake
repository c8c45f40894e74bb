# Only the order of each pair counts.
set(source src/protocols/delivery/causal/causal_counts.cpp)
replace([[    if (!count.reaches(self_)) continue;
]] [[    if (count.stream() != own) continue;
]])
set(scenario tests/mutants/delivery/delivery_causes.yaml)
set(checker causal_order)
