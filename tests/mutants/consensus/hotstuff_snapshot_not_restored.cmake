# A replica continues at the height of a snapshot with its own old state.
set(source src/protocols/consensus/hotstuff/recovery.cpp)
replace([[service_.restore(*snapshot.state);]]
        [[]])
set(scenario tests/mutants/consensus/hotstuff_long_absence.yaml)
set(checker total_order)
