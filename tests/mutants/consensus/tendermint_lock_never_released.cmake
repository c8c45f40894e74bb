# A replica holds on to its lock, whatever polka has been seen since.
set(source src/protocols/consensus/tendermint/algorithm.cpp)
replace([[lock_.allows(proposed.digest, valid_round)]]
        [[lock_.allows(proposed.digest, std::nullopt)]])
set(scenario scenarios/schedules/tendermint_unlock.yaml)
set(checker progress)
