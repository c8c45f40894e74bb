# A task becomes ready when the first of its predecessors is complete.
set(source src/protocols/hierarchy/root/ledger.cpp)
replace([[      missing_[number]++;]] [[      missing_[number] = 1;]])
set(scenario tests/mutants/hierarchy/hierarchy_layers.yaml)
set(checker task_precedence)
