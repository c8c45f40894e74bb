# A bundle whose copies are lost is never repeated.
set(source src/protocols/consensus/client/mempool.cpp)
replace([[if (due > view.now) return due;]]
        [[if (due != kNever) return kNever;]])
set(scenario tests/mutants/consensus/mempool_lost_bundles.yaml)
set(checker progress)
