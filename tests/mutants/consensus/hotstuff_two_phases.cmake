# HotStuff in two phases, whose leaders do not wait for everybody: the newest certificate locks its own block.
set(source src/protocols/consensus/hotstuff/hotstuff.cpp)
replace([[if (b1->view > locked_view_) {
    locked_view_ = b1->view;
    locked_ = b2->justify->block;
  }]]
        [[if (b2->view > locked_view_) {
    locked_view_ = b2->view;
    locked_ = certificate.block;
  }]])
set(scenario scenarios/schedules/hotstuff_hidden_locks.yaml)
set(checker progress)
