# A reader skips the message after those that it has read.
set(source src/protocols/maelstrom/workloads/kafka.cpp)
replace([[each[0].get<std::int64_t>() + 1;]] [[each[0].get<std::int64_t>() + 2;]])
set(scenario tests/mutants/maelstrom/program_kafka.yaml)
set(checker logs)
