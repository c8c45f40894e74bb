# What the sequencer has ordered is handed over as its own.
set(source src/protocols/delivery/total/sequencer.cpp)
replace([[{next.envelope->author, next.envelope->number}, next.envelope->body]] [[{sequencer_, next.envelope->number}, next.envelope->body]])
set(scenario tests/mutants/delivery/delivery_authors.yaml)
set(checker delivery_integrity)
