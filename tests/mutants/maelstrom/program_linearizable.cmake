# A store that should be linearizable answers from old states.
set(source src/protocols/maelstrom/services.cpp)
replace([[if (consistency_ == Consistency::sequential)]] [[if (consistency_ != Consistency::last_write_wins)]])
set(scenario tests/mutants/maelstrom/program_lin_kv.yaml)
set(checker linearizable)
