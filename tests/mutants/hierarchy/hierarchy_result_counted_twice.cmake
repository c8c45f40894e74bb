# A result that is reported again counts again.
set(source src/protocols/hierarchy/root/ledger.cpp)
replace([[sum_ += ending.value,]] [[sum_ += ending.value + ending.value,]])
set(scenario scenarios/hierarchy/tree.yaml)
set(checker completion)
