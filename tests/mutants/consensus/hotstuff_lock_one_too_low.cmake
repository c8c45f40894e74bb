# The lock is the block that gets committed, not the one above it.
set(source src/protocols/consensus/hotstuff/hotstuff.cpp)
replace([[lock_.raise(b2->justify->block, b1->view);]]
        [[if (const auto below = tree_.find(b1->justify->block)) lock_.raise(b1->justify->block, below->view);]])
set(scenario scenarios/schedules/hotstuff_low_lock.yaml)
set(checker agreement)
