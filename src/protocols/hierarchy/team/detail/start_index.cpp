#include "protocols/hierarchy/team/detail/start_index.hpp"

#include <algorithm>
#include <bit>
#include <tuple>

namespace conclave {

StartIndex::Needs StartIndex::class_of(Needs needs) {
  constexpr int kKeptBits = 3;
  const int dropped = std::max(0, static_cast<int>(std::bit_width(needs.memory)) - kKeptBits);
  needs.memory = needs.memory >> dropped << dropped;
  return needs;
}

void StartIndex::note_change(std::uint32_t position, std::size_t workers) {
  if (trees_.empty()) return;

  // A tree that misses changes is built anew, which costs as much as one change of each worker.
  constexpr std::size_t kChangesPerWorkerMax = 8;
  if (changes_.size() >= kChangesPerWorkerMax * workers) {
    forgotten_changes_ += changes_.size();
    changes_.clear();
  }
  changes_.push_back(position);
}

void StartIndex::join_children(Tree& tree, std::size_t node) {
  const Bound &left = tree[2 * node], &right = tree[2 * node + 1];
  const Bound& idlest = std::tie(left.free, left.worker) < std::tie(right.free, right.worker) ? left : right;
  tree[node] = {std::min(left.start, right.start), idlest.free, idlest.worker, std::max(left.speed, right.speed)};
}

}  // namespace conclave
