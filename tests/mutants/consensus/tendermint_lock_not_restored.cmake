# A replica restarts from its disk without its lock.
set(source src/protocols/consensus/tendermint/persistence.cpp)
replace([[if (round_.step() == Step::precommit && own->value)]]
        [[if (false)]])
set(scenario tests/mutants/consensus/tendermint_locked_power_failure.yaml)
set(checker agreement)
