# Gaps are passed over instead of asked for.
set(source src/protocols/delivery/ordered/sequenced_repair.cpp)
replace([[if (due && (!options_.naks || range.naks < *options_.naks)) {]] [[if (false) {]])
set(scenario tests/mutants/delivery/delivery_gaps.yaml)
set(checker conservation)
