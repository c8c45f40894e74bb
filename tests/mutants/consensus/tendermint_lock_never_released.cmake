# A replica holds on to its lock, whatever polka has been seen since.
set(source src/protocols/consensus/tendermint/algorithm.cpp)
replace([[ || (valid_round && *locked_round_ <= *valid_round);]]
        [[;]])
set(scenario scenarios/schedules/tendermint_unlock.yaml)
set(checker progress)
