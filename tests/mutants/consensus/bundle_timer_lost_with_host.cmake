# A client that restarts does not set the timer of its bundle again.
set(source src/protocols/consensus/consensus_client.cpp)
replace([[if (bundles_) bundles_->on_restart(view, out);]]
        [[]])
set(scenario tests/mutants/consensus/bundle_restarted.yaml)
set(checker progress)
