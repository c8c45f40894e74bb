# Who asks for what it lacks gets votes, but no proposals: it gets the batches only after its view timeout.
set(source src/protocols/consensus/pbft/recovery.cpp)
replace([[if (needed && (passes_on(turn, batch->bytes()) || leads(view)) && budget.take(batch->bytes())) {]]
        [[static_cast<void>(turn), static_cast<void>(budget), static_cast<void>(needed);
    if (false) {]])
set(scenario tests/mutants/consensus/pbft_withheld_proposals.yaml)
set(checker progress)
