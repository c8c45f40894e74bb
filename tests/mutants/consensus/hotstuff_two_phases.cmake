# HotStuff in two phases, whose leaders do not wait for everybody: the newest certificate locks its own block.
set(source src/protocols/consensus/hotstuff/hotstuff.cpp)
replace([[lock_.raise(b2->justify->block, b1->view);]]
        [[lock_.raise(certificate.block, b2->view);]])
set(scenario scenarios/schedules/hotstuff_hidden_locks.yaml)
set(checker progress)
