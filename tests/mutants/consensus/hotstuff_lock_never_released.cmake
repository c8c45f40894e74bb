# A vote needs a block that extends the lock, whatever has been certified since.
set(source src/protocols/consensus/hotstuff/hotstuff.cpp)
replace([[if (!lock_.allows(tree_, name, block->justify->view))]]
        [[if (!tree_.extends(name, lock_.block()))]])
set(scenario tests/mutants/consensus/hotstuff_unlocked.yaml)
set(checker progress)
