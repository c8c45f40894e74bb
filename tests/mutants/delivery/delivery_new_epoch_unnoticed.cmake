# The receiver keeps its window when a sender restarts, and takes the new messages for duplicates.
set(source src/protocols/delivery/reliable/at_most_once.cpp)
replace([[envelope.epoch > incoming.epoch]] [[false]])
set(scenario tests/mutants/delivery/delivery_restarted_sender.yaml)
set(checker delivery_recovery)
