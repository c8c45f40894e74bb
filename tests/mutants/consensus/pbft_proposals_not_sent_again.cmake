# Who asks for what it lacks gets votes, but no proposals: the batches come with the next checkpoint.
set(source src/protocols/consensus/pbft/recovery.cpp)
replace([[if (batch && (my_turn || leads(view))) {]]
        [[static_cast<void>(my_turn);
    if (false) {]])
set(scenario scenarios/schedules/pbft_left_behind.yaml)
set(checker progress)
