# Receivers are not told which numbers will never come.
set(source src/protocols/delivery/reliable/detail/send_stream.cpp)
replace([[  if (gone) floor_ = first();
]] [[]])
set(scenario tests/mutants/delivery/delivery_holes.yaml)
set(checker conservation)
