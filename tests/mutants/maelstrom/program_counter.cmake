# Each addition adds one more.
set(source src/protocols/maelstrom/workloads/counters.cpp)
replace([[{"delta", delta}]] [[{"delta", delta + 1}]])
set(scenario tests/mutants/maelstrom/program_pn_counter.yaml)
set(checker counter)
