# A restart with memory does not set the mempool's timer again.
set(source src/protocols/consensus/consensus_client.cpp)
replace([[if (mempool_) mempool_->on_timer(view, out);]]
        [[]])
set(scenario tests/mutants/consensus/mempool_lost_bundles.yaml)
set(checker progress)
