# A receiver that restarts does not recognise the messages that it has delivered.
set(source src/protocols/delivery/reliable/reliable_persistence.cpp)
replace([[    if (range.set == StoredSet::received) restore_receipts(range);
]] [[]])
set(scenario tests/mutants/delivery/delivery_durable_unordered_restart.yaml)
set(checker no_duplication)
set(explored tests/mutants/delivery/delivery_durable_unordered.yaml no_duplication)
