# What comes too early is handed over at once, and what comes too late as well.
set(source src/protocols/delivery/ordered/sequenced_layer.cpp)
replace([[  if (envelope->sequence < lane->expected) {]] [[  if (envelope->sequence == 0) {]])
replace([[  if (envelope->sequence > lane->expected) return hold(view, name, *lane, envelope, out);
]] [[]])
set(scenario tests/mutants/delivery/delivery_disordered.yaml)
set(checker fifo_order)
