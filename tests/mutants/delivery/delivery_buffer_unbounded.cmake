# The buffer of what waits has no bound.
set(source src/protocols/delivery/reliable/reliable_sending.cpp)
replace([[  if (stream.pending.open() >= options_.buffer &&]] [[  if (stream.pending.open() >= options_.buffer * 2 &&]])
set(scenario tests/mutants/delivery/delivery_down.yaml)
set(checker bounded_buffers)
