# A bundle that is not full waits for ever.
set(source src/protocols/consensus/consensus_client.cpp)
replace([[if (const SealedBundle* bundle = bundles_->on_timer(view, out)) on_sealed(view, *bundle, out);]]
        [[]])
set(scenario tests/mutants/consensus/bundles_filling.yaml)
set(checker progress)
