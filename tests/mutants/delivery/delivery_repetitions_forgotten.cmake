# What was handed over is not remembered.
set(source src/protocols/delivery/reliable/reliable_receiving.cpp)
replace([[  incoming.window.mark(envelope.sequence);
]] [[]])
set(scenario tests/mutants/delivery/delivery_lossy.yaml)
set(checker no_duplication)
