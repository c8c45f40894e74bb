# A sender that begins again is taken for one that repeats itself.
set(source src/protocols/delivery/reliable/reliable_receiving.cpp)
replace([[  if (envelope.epoch > incoming.epoch) incoming = begin();
]] [[]])
set(scenario tests/mutants/delivery/delivery_amnesia.yaml)
set(checker conservation)
