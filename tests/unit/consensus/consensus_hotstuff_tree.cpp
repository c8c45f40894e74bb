// The blocks that a replica of chained HotStuff knows, beside a map that does the same without thinking of speed.

#include <doctest/doctest.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <vector>

#include "core/random.hpp"
#include "protocols/consensus/hotstuff/tree.hpp"

namespace conclave {
namespace {

class PlainTree {
 public:
  bool knows(const BlockName& name) const { return name == root_ || blocks_.count(name) > 0; }
  bool extends(const BlockName& name, const BlockName& ancestor) const {
    if (name == ancestor) return true;
    const auto block = blocks_.find(name);
    return block != blocks_.end() && extends(block->second->justify->block, ancestor);
  }
  void insert(const HotStuffBlockPtr& block, const BlockName& high) {
    blocks_.emplace(block->name(), block);
    if (blocks_.size() <= kStrayBlocksMax) return;
    std::map<BlockName, HotStuffBlockPtr> strays = blocks_;
    for (BlockName name = high; name != root_; name = blocks_.at(name)->justify->block) strays.erase(name);
    if (strays.size() <= kStrayBlocksMax) return;
    const auto older = [](const auto& a, const auto& b) { return a.second->view < b.second->view; };
    blocks_.erase(std::min_element(strays.begin(), strays.end(), older)->first);
    forget_orphans();
  }
  void commit(const BlockName& name) {
    root_ = name;
    forget_orphans();
  }
  BlockName any(Random& random) const {
    const std::uint64_t at = random.below(blocks_.size() + 1);
    return at == blocks_.size() ? root_ : std::next(blocks_.begin(), static_cast<std::ptrdiff_t>(at))->first;
  }

 private:
  void forget_orphans() {
    std::erase_if(blocks_, [this, all = blocks_](const auto& each) {
      if (each.first == root_) return true;  // it is known without standing here
      BlockName name = each.second->justify->block;
      while (name != root_ && all.count(name) > 0) name = all.at(name)->justify->block;
      return name != root_;
    });
  }
  BlockName root_;
  std::map<BlockName, HotStuffBlockPtr> blocks_;  ///< without the root
};

HotStuffBlockPtr child_of(const BlockName& parent, std::uint64_t view) {
  static const BatchPtr nothing = share(Batch{});
  return share(HotStuffBlock{.view = view,
                             .height = parent.height + 1,
                             .justify = share(HotStuffCertificate{.view = view - 1, .block = parent}),
                             .batch = nothing});
}

}  // namespace

TEST_CASE("hotstuff: the tree knows what a plain map knows, with forks, strays and commits in any order") {
  for (std::uint64_t seed = 1; seed <= 8; seed++) {
    CAPTURE(seed);
    Random random(Stream(seed, "tree"));
    HotStuffTree tree(10);
    PlainTree plain;
    std::vector<BlockName> all{BlockName{}};
    BlockName high;
    const std::uint64_t forks = 1 + seed % 4;  // of so many blocks one does not extend the highest
    for (std::uint64_t step = 1; step <= 600; step++) {
      const bool forked = random.below(forks) == 0;
      const HotStuffBlockPtr block = child_of(forked ? plain.any(random) : high, 1 + step / 32);
      all.push_back(block->name());
      tree.insert(block->name(), block, high);
      plain.insert(block, high);
      if (!forked && plain.knows(block->name())) high = block->name();
      if (random.below(100) == 0) {
        const std::vector<HotStuffBlockPtr> branch = tree.path(high);
        if (branch.empty()) continue;
        const std::size_t some = 1 + random.below(branch.size());
        const BlockName next = branch[some - 1]->name();
        CHECK(tree.commit(next) == std::vector(branch.begin(), branch.begin() + static_cast<std::ptrdiff_t>(some)));
        plain.commit(next);
        REQUIRE(tree.root() == next);
      }
      const BlockName known = plain.any(random), other = plain.any(random), some = all[random.below(all.size())];
      REQUIRE(tree.extends(known, other) == plain.extends(known, other));
      REQUIRE((tree.find(some) != nullptr) == plain.knows(some));
    }
    for (const BlockName& name : all) REQUIRE((tree.find(name) != nullptr) == plain.knows(name));
  }
}

}  // namespace conclave
