# A reader skips the message after those that it has read.
set(source src/protocols/maelstrom/workloads/kafka.cpp)
replace([[offset + 1 : offset]] [[offset + 2 : offset]])
set(scenario tests/mutants/maelstrom/program_kafka.yaml)
set(checker logs)
