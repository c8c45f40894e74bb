# Receivers are not told which numbers will never come.
set(source src/protocols/delivery/reliable/reliable_acknowledgements.cpp)
replace([[  stream.floor = first;
]] [[]])
set(scenario tests/mutants/delivery/delivery_holes.yaml)
set(checker conservation)
