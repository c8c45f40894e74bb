// The parts of a HotStuff replica that own their state.

#include <doctest/doctest.h>

#include "protocols/consensus/hotstuff/detail/lock.hpp"
#include "protocols/consensus/hotstuff/detail/own_votes.hpp"

using namespace conclave;

TEST_CASE("hotstuff's lock only rises, and yields only to a higher certificate") {
  HotStuffTree tree(0);
  const auto add = [&](const BlockName& parent, std::uint64_t view) {
    const HotStuffBlockPtr block = share(HotStuffBlock{.view = view,
                                                       .height = parent.height + 1,
                                                       .justify = share(HotStuffCertificate{.block = parent}),
                                                       .batch = share(Batch{})});
    tree.insert(block->name(), block, parent);
    return block->name();
  };
  const BlockName rival = add(tree.root(), 1), locked = add(tree.root(), 2), child = add(locked, 3);
  HotStuffLock lock;
  CHECK(lock.allows(tree, rival, 0));

  lock.raise(locked, 2);
  lock.raise(rival, 1);
  lock.raise(rival, 2);
  CHECK(lock.block() == locked);
  CHECK(lock.allows(tree, child, 2));
  CHECK_FALSE(lock.allows(tree, rival, 2));
  CHECK(lock.allows(tree, rival, 3));
}

TEST_CASE("hotstuff's vote and its timeout each close their view and all earlier ones") {
  HotStuffOwnVotes votes;
  votes.note_vote(share(HotStuffVote{.view = 3}));
  CHECK_FALSE(votes.may_vote_in(3));
  CHECK(votes.may_vote_in(4));

  votes.close(5);
  votes.close(4);
  CHECK_FALSE(votes.may_vote_in(5));
  CHECK(votes.latest_is_in(3));

  HotStuffOwnVotes restarted;
  restarted.restore(votes.latest());
  CHECK_FALSE(restarted.may_vote_in(3));
  CHECK(restarted.may_vote_in(4));
}
