# Who asks for what it lacks gets votes, but no proposals: the batches come with the next checkpoint.
set(source src/protocols/consensus/pbft/recovery.cpp)
replace([[if (batch && (passes_on(turn, batch->bytes()) || leads(view)) && budget.take(batch->bytes())) {]]
        [[static_cast<void>(turn), static_cast<void>(budget);
    if (false) {]])
set(scenario scenarios/schedules/pbft_left_behind.yaml)
set(checker progress)
