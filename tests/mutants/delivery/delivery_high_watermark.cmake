# A high watermark instead of a window: what was overtaken is thrown away as a repetition, and acknowledged.
set(source src/protocols/delivery/reliable/reliable_receiving.cpp)
replace([[  incoming.window.mark(envelope.sequence);
]] [[  incoming.window.raise(envelope.sequence);
]])
set(scenario tests/mutants/delivery/delivery_overtaken.yaml)
set(checker conservation)
