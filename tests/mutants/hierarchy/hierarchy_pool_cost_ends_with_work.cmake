# The run ends with its work, while idle workers are still on.
set(source src/observers/ledgers/hierarchy/pool_ledger.cpp)
replace([[if (pool.on.size() <= pool.least) continue;]]
        [[if (pool.on.size() <= pool.members.count) continue;]])
set(scenario tests/mutants/hierarchy/hierarchy_elastic.yaml)
set(checker expect)
