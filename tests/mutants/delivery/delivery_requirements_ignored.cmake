# Messages do not wait for what they require.
set(source src/protocols/delivery/ordered/dag.cpp)
replace([[    if (!missing) {]] [[    if (true || !missing) {]])
set(scenario tests/mutants/delivery/delivery_dependencies.yaml)
set(checker dependency_order)
