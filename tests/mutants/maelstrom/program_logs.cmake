# The final polls skip the first message of each log.
set(source src/protocols/maelstrom/workloads/kafka.cpp)
replace([[positions_[key] = 0;]] [[positions_[key] = 1;]])
set(scenario tests/mutants/maelstrom/program_kafka.yaml)
set(checker logs)
