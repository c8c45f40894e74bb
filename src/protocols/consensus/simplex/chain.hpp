// The blocks of a Simplex replica: the latest executed ones, and those that may follow them.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "protocols/consensus/service.hpp"
#include "protocols/consensus/simplex/messages.hpp"

namespace conclave {

class SimplexChain {
 public:
  /// The last executed block.
  const SimplexBlockName& root() const { return root_; }
  /// The executed blocks that are kept, the lowest first.
  const std::deque<SimplexBlockPtr>& history() const { return history_; }
  /// The blocks of later views than the root's.
  const std::map<SimplexBlockName, SimplexBlockPtr>& open() const { return open_; }
  /// An open or executed block, or nullptr.
  SimplexBlockPtr find(const SimplexBlockName& name) const;
  /// True if the chain has an open block of this view.
  bool has_view(std::uint64_t view) const {
    const auto found = open_.lower_bound({.view = view});
    return found != open_.end() && found->first.view == view;
  }
  /// Adds a well-formed block. Returns false if it is known, or not of a later view than the root.
  bool add(const SimplexBlockPtr& block);
  /// The requests in the open blocks that lead to `tip`, as far as they are known.
  std::set<RequestName> under_way(const SimplexBlockName& tip) const;

  /// Moves the root towards a finalized block, and returns the blocks to execute, the lowest first. If that is none,
  /// missing() tells why. A replica that lacks blocks keeps to one goal until it has reached it.
  std::vector<SimplexBlockPtr> advance(const SimplexBlockName& finalized);
  /// The highest block that the last advance() lacked.
  const std::optional<SimplexBlockName>& missing() const { return missing_; }
  /// The height of a known block that is probably an ancestor of the missing one. Requires missing().
  std::uint64_t height_below_missing() const;

  void keep_history(std::uint64_t blocks);
  /// True if the executed block after this height is no longer kept.
  bool has_discarded(std::uint64_t height) const { return height < root_.height - history_.size(); }
  /// Continues from a snapshot.
  void reset(const SimplexBlockName& root);

 private:
  void move_root(const SimplexBlockName& root);

  SimplexBlockName root_;
  std::deque<SimplexBlockPtr> history_;
  std::map<SimplexBlockName, SimplexBlockPtr> open_;
  /// The blocks that advance() has found, from its goal down to the child of the missing block.
  std::vector<SimplexBlockPtr> path_;
  std::optional<SimplexBlockName> missing_;
};

}  // namespace conclave
