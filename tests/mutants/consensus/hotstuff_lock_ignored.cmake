# A replica votes for whatever the leader of the view proposes, and so against what it has promised: honest ones are guilty.
set(source src/protocols/consensus/hotstuff/hotstuff.cpp)
replace([[if (!lock_.allows(tree_, name, block->justify->view))
    return refuse(view, *block, name, "conflicts with the lock", out);]]
        [[]])
set(scenario tests/mutants/consensus/hotstuff_forked.yaml)
set(checker forensics)
