// Lower bounds on when workers can start a task that needs several cores or memory, so that a search for the best
// worker can skip most of them.
//
// Each class of needs has a binary tree whose leaves are the workers. A node holds the best values of all leaves below
// it. A tree takes in the workers' changes only when it is asked for, so a rare class costs nothing meanwhile.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "core/ids.hpp"
#include "core/time.hpp"

namespace conclave {

class StartIndex {
 public:
  /// If more classes occur, all trees are discarded, and built again on demand.
  static constexpr std::size_t kClassesMax = 128;

  struct Needs {
    std::uint32_t cores = 1;
    std::uint64_t memory = 0;
    std::uint32_t kind = 0;
    bool by_role = false;
    /// The marks of the branches whose workers the tree leaves out, as in Workforce::Work.
    std::uint32_t room = 0;
    bool skips_closed = false;
    auto operator<=>(const Needs&) const = default;
  };
  /// The default stands for a worker that cannot run such tasks.
  struct Bound {
    Time start = kFarFuture;
    /// The worker that has been idle longest, with the time at which it became free.
    Time free = kFarFuture;
    AgentId worker = kNobody;
    std::uint64_t speed = 0;
  };
  /// Node 1 is the root, and node i has the children 2i and 2i + 1. Of n workers, that at position p is node n + p.
  using Tree = std::vector<Bound>;

  /// Rounds the memory down by less than 20%, so that similar tasks share a class.
  static Needs class_of(Needs needs);

  /// The bounds of the worker at this position, of `workers` in all, may have changed.
  void note_change(std::uint32_t position, std::size_t workers);

  /// Returns the tree of a class, which is valid until the next call. `bound_of(position)` returns a worker's bounds.
  /// Requires at least one worker.
  template <class BoundOf>
  const Tree& tree_of(const Needs& needs, std::size_t workers, const BoundOf& bound_of) {
    if (trees_.size() == kClassesMax && !trees_.contains(needs)) trees_.clear();
    auto& [tree, seen] = trees_[needs];
    const std::size_t changes = forgotten_changes_ + changes_.size();

    // With that many changes, a new tree costs less than their paths to the root.
    if (tree.size() != 2 * workers || seen < forgotten_changes_ || changes - seen > workers / 2) {
      tree.resize(2 * workers);
      for (std::uint32_t position = 0; position < workers; position++) tree[workers + position] = bound_of(position);
      for (std::size_t node = workers - 1; node > 0; node--) join_children(tree, node);
      seen = changes;
    }

    for (auto change = std::exchange(seen, changes); change < changes; change++) {
      const std::uint32_t position = changes_[change - forgotten_changes_];
      tree[workers + position] = bound_of(position);
      for (std::size_t node = (workers + position) / 2; node > 0; node /= 2) join_children(tree, node);
    }
    return tree;
  }

 private:
  struct Class {
    Tree tree;
    std::size_t seen_changes = 0;
  };

  static void join_children(Tree& tree, std::size_t node);

  std::map<Needs, Class> trees_;
  /// The positions of the latest changes, and the number of those before them.
  std::vector<std::uint32_t> changes_;
  std::size_t forgotten_changes_ = 0;
};

}  // namespace conclave
