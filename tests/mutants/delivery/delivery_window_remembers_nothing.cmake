# At most once, without remembering.
set(source src/protocols/delivery/reliable/at_most_once.cpp)
replace([[    incoming.window.mark(envelope.sequence);
]] [[]])
set(scenario tests/mutants/delivery/delivery_doubled.yaml)
set(checker no_duplication)
