// Finds the workers of a batch system at which a task fits now, and the one at which it will fit first, without a visit
// to the others. Under a backlog of wide tasks nearly all workers have a free core, and nearly none has enough.
//
// Both searches use binary trees whose leaves are the workers in the order of their ranks.
#pragma once

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "core/assert.hpp"
#include "core/ids.hpp"
#include "protocols/hierarchy/team/detail/reservation.hpp"
#include "protocols/hierarchy/team/detail/start_index.hpp"

namespace conclave {

class ResourceIndex {
 public:
  /// Requires ascending workers. None of them has anything free yet.
  explicit ResourceIndex(std::vector<AgentId> workers = {})
      : workers_(std::move(workers)),
        leaves_(std::bit_ceil(workers_.size())),
        most_free_(2 * leaves_),
        fastest_(2 * leaves_) {}

  /// Call this after any change of the worker's tasks. `free` is zero if it accepts no task. The worker
  /// is not faster than `speed` until it is filed again.
  void file(AgentId worker, const WorkerResources& free, std::uint64_t speed = 1) {
    const auto position = static_cast<std::uint32_t>(std::ranges::lower_bound(workers_, worker) - workers_.begin());
    CONCLAVE_ASSERT(position < workers_.size() && workers_[position] == worker);
    starts_.note_change(position, leaves_);

    most_free_[leaves_ + position] = free;
    fastest_[leaves_ + position] = free.cores > 0 ? speed : 0;
    for (std::size_t node = (leaves_ + position) / 2; node > 0; node /= 2) {
      const WorkerResources &left = most_free_[2 * node], &right = most_free_[2 * node + 1];
      most_free_[node] = {std::max(left.cores, right.cores), std::max(left.memory, right.memory)};
      fastest_[node] = std::max(fastest_[2 * node], fastest_[2 * node + 1]);
    }
  }

  /// The workers whose free resources cover some needs, in ascending order.
  class WorkersWithRoom {
   public:
    /// Requires that the needs include a core. Borrows the index.
    WorkersWithRoom(const ResourceIndex& index, const WorkerResources& needs) : index_(index), needs_(needs) {}

    /// Returns kNobody after the last one.
    AgentId next() {
      return next([](std::uint64_t) { return true; });
    }
    /// The same, but it passes over the workers whose speed does not `suffice`. A higher speed must suffice if a lower
    /// one does.
    template <class Suffices>
    AgentId next(const Suffices& suffices) {
      while (node_ != 0) {
        const std::size_t node = node_;
        const bool may_fit = index_.most_free_[node].covers(needs_) && suffices(index_.fastest_[node]);
        if (may_fit && node < index_.leaves_) {
          node_ = 2 * node;
          continue;
        }

        // The search continues to the right of the nearest left child on the way to the root.
        const std::size_t left_child = node >> std::countr_one(node);
        node_ = left_child == 0 ? 0 : left_child + 1;
        if (may_fit) return index_.workers_[node - index_.leaves_];
      }
      return kNobody;
    }

   private:
    const ResourceIndex& index_;
    WorkerResources needs_;
    std::size_t node_ = 1;
  };

  /// The worker with the earliest `start_on(worker)`, which is not before `now`, or kNobody. A tie goes to the lowest
  /// rank. `least_start(worker, less)` is a lower bound for all needs that cover `less`, and must hold until the worker
  /// is filed again. Both functions return nothing if the task will not fit.
  template <class LeastStart, class StartOn>
  AgentId earliest(const WorkerResources& needs, Time now, const LeastStart& least_start, const StartOn& start_on) {
    const StartIndex::Needs rounded = StartIndex::class_of({static_cast<std::uint32_t>(needs.cores), needs.memory});
    const StartIndex::Tree& tree = starts_.tree_of(rounded, leaves_, [&](std::uint32_t position) {
      if (position >= workers_.size()) return StartIndex::Bound();
      const std::optional<Time> start = least_start(workers_[position], WorkerResources{needs.cores, rounded.memory});
      // All workers are equally idle, so each node has the lowest rank below it.
      return start ? StartIndex::Bound{*start, Time(), workers_[position]} : StartIndex::Bound();
    });

    Candidate best{kNever, kNobody};
    improve(best, tree, 1, now, start_on);
    return best.second;
  }

 private:
  using Candidate = std::pair<Time, AgentId>;

  /// Searches the leaves below a node by branch and bound.
  template <class StartOn>
  void improve(Candidate& best, const StartIndex::Tree& tree, std::size_t node, Time now,
               const StartOn& start_on) const {
    const auto bound = [&](std::size_t of) { return Candidate{std::max(now, tree[of].start), tree[of].worker}; };
    const AgentId lowest = tree[node].worker;
    if (lowest == kNobody || bound(node) >= best) return;

    if (node >= leaves_) {
      if (const std::optional<Time> start = start_on(lowest)) best = std::min(best, Candidate{*start, lowest});
      return;
    }

    const std::size_t better = bound(2 * node + 1) < bound(2 * node) ? 2 * node + 1 : 2 * node;
    improve(best, tree, better, now, start_on);
    improve(best, tree, better ^ 1, now, start_on);
  }

  std::vector<AgentId> workers_;
  std::size_t leaves_;  ///< A power of two. Node 1 is the root, and the worker at position p is node `leaves_` + p.
  /// For each node, the most cores and the most memory that one worker below it has free.
  std::vector<WorkerResources> most_free_;
  /// For each node, the highest speed of a worker below it that has a free core.
  std::vector<std::uint64_t> fastest_;
  StartIndex starts_;
};

}  // namespace conclave
