// A StartIndex whose leaves are sorted by the speeds of their workers. The workers below a node are then about equally
// fast, so its bounds are tight, and a search among many different speeds visits few nodes.
//
// The bounds are correct in any order. So the leaves are sorted again only after many speeds have changed.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <numeric>
#include <vector>

#include "protocols/hierarchy/team/detail/start_index.hpp"

namespace conclave {

class SpeedIndex {
 public:
  /// Until a tree is asked for, changes need not be noted.
  bool is_used() const { return !leaves_.empty(); }
  /// The bounds of the worker at this position may have changed.
  void note_change(std::uint32_t position) {
    if (position < leaves_.size()) starts_.note_change(leaves_[position], leaves_.size());
  }
  void note_new_speed(std::uint32_t position) {
    note_change(position);
    new_speeds_++;
  }

  /// Like StartIndex::tree_of(). `speed_of(position)` returns the speed by which a worker is sorted.
  template <class SpeedOf, class BoundOf>
  const StartIndex::Tree& tree_of(const StartIndex::Needs& needs, std::size_t workers, const SpeedOf& speed_of,
                                  const BoundOf& bound_of) {
    if (positions_.size() != workers || new_speeds_ > workers / 2) sort_leaves(workers, speed_of);
    return starts_.tree_of(needs, workers, [&](std::uint32_t leaf) { return bound_of(positions_[leaf]); });
  }
  /// The position of the worker at a leaf of the latest tree. Leaves count from 0.
  std::uint32_t position_at(std::size_t leaf) const { return positions_[leaf]; }

 private:
  template <class SpeedOf>
  void sort_leaves(std::size_t workers, const SpeedOf& speed_of) {
    positions_.resize(workers);
    std::iota(positions_.begin(), positions_.end(), 0U);
    std::stable_sort(positions_.begin(), positions_.end(),
                     [&](std::uint32_t one, std::uint32_t other) { return speed_of(one) < speed_of(other); });

    leaves_.resize(workers);
    for (std::uint32_t leaf = 0; leaf < workers; leaf++) leaves_[positions_[leaf]] = leaf;
    starts_ = {};
    new_speeds_ = 0;
  }

  StartIndex starts_;
  std::vector<std::uint32_t> positions_;  ///< The position of the worker at each leaf.
  std::vector<std::uint32_t> leaves_;     ///< The leaf of the worker at each position.
  std::size_t new_speeds_ = 0;            ///< The changes of speed since the leaves were sorted.
};

}  // namespace conclave
