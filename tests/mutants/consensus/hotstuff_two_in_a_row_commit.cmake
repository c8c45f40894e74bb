# Early Fast-HotStuff: two certified blocks in a row commit the first, whether or not their views follow each other.
set(source src/protocols/consensus/hotstuff/hotstuff.cpp)
replace([[const HotStuffBlockPtr& b0 = tree_.find(b1->justify->block);
  if (!b0 || b0->height <= tree_.root().height) return;
  if (b2->view == b1->view + 1 && b1->view == b0->view + 1) commit(view, b1->justify->block, certificate.view, out);]]
        [[if (b1->height > tree_.root().height) commit(view, b2->justify->block, certificate.view, out);]])
set(scenario scenarios/schedules/hotstuff_gaps.yaml)
set(checker agreement)
