# A sender that restarts takes the messages in its outbox for settled.
set(source src/protocols/delivery/reliable/reliable_persistence.cpp)
replace([[if (stored == outbox.end()) {]] [[if (true) {]])
set(scenario tests/mutants/delivery/delivery_durable_restart.yaml)
set(checker conservation)
set(explored tests/mutants/delivery/delivery_durable.yaml conservation)
