# Blocks of three views in a row commit the first, whether or not it is the others' ancestor.
set(source src/protocols/consensus/hotstuff/hotstuff.cpp)
replace([[add_block(view, name, block, out);
  if (block->justify->view >= untold_) untold_ = 0;]]
        [[add_block(view, name, block, out);
  is_only_proposal(view.self, name, block, out);
  if (block->justify->view >= untold_) untold_ = 0;]])
replace([[const HotStuffBlockPtr& b0 = tree_.find(b1->justify->block);
  if (!b0 || b0->height <= tree_.root().height) return;
  if (b2->view == b1->view + 1 && b1->view == b0->view + 1) commit(view, b1->justify->block, certificate.view, out);]]
        [[const auto b0 = std::find_if(proposals_.begin(), proposals_.end(),
                               [&](const HotStuffBlockPtr& block) { return block->view == b2->view - 2; });
  if (b0 == proposals_.end() || (*b0)->height <= tree_.root().height) return;
  if (b2->view == b1->view + 1) commit(view, (*b0)->name(), certificate.view, out);]])
set(scenario scenarios/schedules/hotstuff_lost_proposal.yaml)
set(checker agreement)
