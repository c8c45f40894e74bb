# Gaps are passed over instead of asked for.
set(source src/protocols/delivery/sequenced_layer.cpp)
replace([[  if (options_.naks && gap.naks >= *options_.naks) {]] [[  if (true) {]])
set(scenario tests/mutants/delivery/delivery_gaps.yaml)
set(checker conservation)
