# Compare-and-set sets without comparing.
set(source src/protocols/maelstrom/services.cpp)
replace([[if (*now != expected)]] [[if (*now != expected && *now == Json())]])
set(scenario tests/mutants/maelstrom/program_txn_list_append.yaml)
set(checker transactions)
