// Finds the worker that would finish a task first, as in HEFT (Topcuoglu, Hariri, Wu 2002). It knows each worker's
// speed for each kind of task, when the worker is free, and its branch. A task cannot start before its data arrive.
// Equivalent workers differ only in when they are free, so only the earliest is compared, and branches that may not
// take the task are skipped whole. For a task that needs several cores or memory, a StartIndex shows which workers
// cannot win, and a SpeedIndex does so if few workers are equivalent. A task with a table of times is compared on
// nearly every worker.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <tuple>
#include <utility>
#include <vector>

#include "core/ids.hpp"
#include "core/time.hpp"
#include "core/units.hpp"
#include "protocols/hierarchy/task_details.hpp"
#include "protocols/hierarchy/team/detail/memory_bookings.hpp"
#include "protocols/hierarchy/team/detail/speed_index.hpp"
#include "protocols/hierarchy/team/detail/start_index.hpp"

namespace conclave {

/// Schedules and forecasts let nothing begin later than this, about 32 years. A task takes at most as long, so it ends
/// before kFarFuture, which stands for no worker.
inline constexpr Duration kPlanningHorizon{1'000'000'000'000'000'000};

/// The time for `flops` operations at `speed` operations per second.
Duration work_time(std::uint64_t flops, std::uint64_t speed);

/// The time to transfer `bytes` over an idle link, and at most kLongestDuration.
Duration transfer_time(std::uint64_t bytes, Bandwidth bandwidth);

class Workforce {
 public:
  /// The properties that equivalent workers share.
  struct Kind {
    std::uint32_t branch = 0;
    std::uint32_t skills = 0;  ///< bit k is set if the worker takes tasks of kind k
    /// The speed of the worker's machine, in operations per second.
    std::uint64_t speed = 1;
    /// The worker's pace for each kind of task, in thousandths of `speed`. A missing entry means 1000.
    std::vector<std::uint32_t> paces{};
    auto operator<=>(const Kind&) const = default;

    std::uint64_t speed_at(std::uint32_t kind) const {
      return kind < paces.size() ? speed / 1000 * paces[kind] + speed % 1000 * paces[kind] / 1000 : speed;
    }
  };
  struct Work {
    std::uint64_t flops = 0;
    /// The kind of the task.
    std::uint32_t kind = 0;
    bool by_role = true;  ///< only workers with the skill for `kind` qualify
    /// The task's details, which are borrowed, or null if it has none.
    const TaskDetails* details = nullptr;
    /// Unless 0, the search may skip branches that mark_full() has marked with this value.
    std::uint32_t room = 0;
    /// These workers qualify only if no other does.
    AgentRange avoided{};
    /// The search may also skip the branches that are marked with kClosed.
    bool skips_closed = false;
    /// The `there` of soonest() ignores small inputs, so it is no lower bound for the branches that have them.
    bool may_arrive_early = false;
  };
  /// The `room` of a branch that accepts no work at all.
  static constexpr std::uint32_t kClosed = UINT32_MAX;
  struct Choice {
    AgentId worker = kNobody;
    std::uint32_t branch = 0;
    Time free;         ///< when the worker becomes idle, or became idle
    Time done;         ///< when the task would end; kFarFuture if no worker qualifies
    Duration takes{};  ///< the execution time, without waiting
    /// The number of the worker's cores that the task reserves.
    std::uint32_t slots = 1;
    /// The memory that the task reserves, in bytes.
    std::uint64_t memory = 0;
  };

  void clear() { *this = {}; }
  void add(AgentId worker, Kind kind, Time free, std::uint32_t cores = 1, std::optional<std::uint64_t> memory = {});
  bool has(AgentId worker) const { return find(worker) != kUnknown; }
  bool can(AgentId worker, const Work& work) const {
    const std::uint32_t known = find(worker);
    return known != kUnknown && suits(workers_[known], work);
  }
  bool anybody_can(const Work& work) const;
  bool anybody_can_in(std::uint32_t branch, const Work& work) const;
  /// The expected time of the work on that worker. Requires has().
  Duration time_on(AgentId worker, const Work& work) const;
  const Kind& kind(AgentId worker) const { return workers_.at(find(worker)).kind; }
  void set_free(AgentId worker, Time free);
  /// The worker's cores, or 1 for an unknown agent.
  std::uint32_t cores(AgentId worker) const;
  /// The worker's memory in bytes, or UINT64_MAX without a limit and for an unknown agent.
  std::uint64_t memory(AgentId worker) const;
  /// Books a task on the worker until `done`. Returns when its first core is free. Requires has().
  Time book(AgentId worker, Time done, std::uint32_t slots = 1, std::uint64_t memory = 0);
  /// Removes a booking, but leaves set_free() to the caller. Returns when the worker's first core is free according to
  /// its other bookings, or `now` if a core is idle.
  Time release(AgentId worker, Time done, Time now, std::uint32_t slots = 1, std::uint64_t memory = 0);
  /// The workers that qualify for the work, in ascending order.
  std::vector<AgentId> able_workers(const Work& work) const;
  void set_speed(AgentId worker, std::uint64_t speed);
  /// Requires has().
  void set_branch(AgentId worker, std::uint32_t branch);
  /// Promises that the `arrival` of soonest() rejects this branch for all work with this `room`, until unmark(). A
  /// branch that is already marked keeps its mark.
  void mark_full(std::uint32_t branch, std::uint32_t room);
  void unmark(std::uint32_t branch);

  /// The times that result if this worker receives the work at `arrival`.
  Choice of(AgentId worker, const Work& work, Time arrival) const;
  /// Returns the worker that would finish first; a tie goes to the one that has been idle longest. `arrival(branch)`
  /// returns when the work could reach a branch, or kFarFuture to exclude it. Only the branches in `near` can receive
  /// it before `there`. If `there` is kFarFuture, only those are searched.
  template <class Arrival>
  Choice soonest(const Work& work, const std::vector<std::uint32_t>& near, Time there, Arrival&& arrival) const {
    if (!work.details || !work.details->constrained()) {
      const bool has_many_kinds = alike_.kinds().size() > kComparedKindsMax;
      const Choice best = has_many_kinds && there != kFarFuture && !work.may_arrive_early
                              ? soonest_by_speed(work, near, there, arrival)
                              : soonest_of_alike(work, near, there, arrival);
      const bool is_last_resort =
          work.avoided.contains(best.worker) || (work.details && best.worker == work.details->author);
      if (best.worker == kNobody || !is_last_resort) return best;
    }

    Choice best{.done = kFarFuture};
    for (const std::uint32_t branch : near) {
      const Time at = arrival(branch);
      if (at != kFarFuture) compare_branch(best, branch, work, at);
    }

    if (there == kFarFuture || workers_.empty()) return best;
    compare_below(best, bounds_for(work), 1, work, there, [&](std::size_t position) {
      const Worker& worker = workers_[position];
      if (const Time at = suits(worker, work) ? arrival(worker.kind.branch) : kFarFuture; at != kFarFuture)
        keep_better(best, choice_of(worker, work, at));
    });
    return best;
  }
  /// Replaces `best` if `other` ends earlier, or ends at the same time and has been idle longer.
  static void keep_better(Choice& best, const Choice& other) {
    if (is_better(other, best)) best = other;
  }
  /// True if `other` has a worker, and needs at most 10% more time from now than `best`.
  static bool hardly_later(const Choice& other, const Choice& best, Time now) {
    return other.worker != kNobody && (other.done - now) / 11 <= (best.done - now) / 10;
  }

 private:
  /// Up to this number of kinds of workers, a comparison of all of them costs less than a SpeedIndex.
  static constexpr std::size_t kComparedKindsMax = 64;

  struct Slot {
    Time free;
    AgentId worker;
    /// The worker's index in `workers_`.
    std::uint32_t position;

    bool operator<(const Slot& other) const { return free != other.free ? free < other.free : worker < other.worker; }
  };
  /// A binary heap with the least slot in front.
  using Heap = std::vector<Slot>;

  /// A heap for each kind. A worker is in at most one of them, and is named by its position.
  class Heaps {
   public:
    /// The numbers of the heaps, none of which is empty.
    const std::map<Kind, std::uint32_t>& kinds() const { return kinds_; }
    const Heap& operator[](std::uint32_t number) const { return heaps_[number]; }
    std::optional<Slot> first(const Kind& kind) const;
    const Slot& first_beside(std::uint32_t position) const { return heaps_[places_[position].heap].front(); }
    void insert(const Kind& kind, Slot slot);
    void erase(const Kind& kind, std::uint32_t position);
    void replace(std::uint32_t position, Slot slot) { settle(places_[position], slot); }

   private:
    struct Place {
      std::uint32_t heap = 0, at = 0;
    };
    void settle(Place hole, Slot slot);

    std::map<Kind, std::uint32_t> kinds_;
    std::vector<Heap> heaps_;
    /// The numbers of the heaps that are empty and can be used again.
    std::vector<std::uint32_t> unused_;
    /// The place of each worker's slot, indexed by the worker's position.
    std::vector<Place> places_;
  };

  /// A search among equivalent workers for the earliest free one that can receive the work by `there`.
  struct Search {
    Time there;
    Duration takes;
    const Slot* first = nullptr;
    /// The time at which the work would reach the worker of `first`.
    Time arrival{};

    bool can_match(const Slot& slot, const Choice& best) const {
      return std::max(slot.free, there) + takes <= best.done;
    }
  };

  template <class Arrival>
  Choice soonest_of_alike(const Work& work, const std::vector<std::uint32_t>& near, Time there,
                          Arrival& arrival) const {
    Choice best{.done = kFarFuture};
    for (const std::uint32_t branch : near) {
      const Time at = arrival(branch);
      for (auto group = groups_.kinds().lower_bound(Kind{.branch = branch});
           at != kFarFuture && group != groups_.kinds().end() && group->first.branch == branch; ++group)
        if (able(group->first, work)) better(best, groups_[group->second].front(), at, time_of(group->first, work));
    }

    if (there == kFarFuture) return best;
    for (const auto& [kind, heap] : alike_.kinds()) {
      if (!able(kind, work) || may_skip(kind.branch, work)) continue;
      Search search{there, time_of(kind, work)};
      descend(alike_[heap], 0, search, best, arrival);
      if (search.first && search.can_match(*search.first, best))
        better(best, *search.first, search.arrival, search.takes);
    }
    return best;
  }

  /// Has the same result as soonest_of_alike().
  template <class Arrival>
  Choice soonest_by_speed(const Work& work, const std::vector<std::uint32_t>& near, Time there,
                          Arrival& arrival) const {
    Time earliest = there;
    for (const std::uint32_t branch : near) earliest = std::min(earliest, arrival(branch));

    Choice best{.done = kFarFuture};
    compare_below(best, bounds_by_speed(work), 1, work, earliest, [&](std::size_t leaf) {
      const std::uint32_t position = speeds_.position_at(leaf);
      const Worker& worker = workers_[position];
      if (const Time at = arrival(worker.kind.branch); at != kFarFuture)
        better(best, {worker.free, worker.id, position}, at, time_of(worker.kind, work));
    });
    return best;
  }

  /// Searches the heap below `node`. Workers that the work would reach after `there` are compared with `best` directly.
  template <class Arrival>
  void descend(const Heap& heap, std::size_t node, Search& search, Choice& best, Arrival& arrival) const {
    const Slot& slot = heap[node];
    // The slots below this one are free no earlier, so they cannot win either.
    if (!search.can_match(slot, best) || (search.first && *search.first < slot)) return;

    const Time at = arrival(workers_[slot.position].kind.branch);
    if (at <= search.there) {
      search.first = &slot;
      search.arrival = at;
      return;
    }
    if (at != kFarFuture) better(best, slot, at, search.takes);
    for (std::size_t child = 2 * node + 1; child < std::min(2 * node + 3, heap.size()); child++)
      descend(heap, child, search, best, arrival);
  }

  /// Calls `compare(leaf)`, which may improve `best`, for the leaves below a node of the tree, unless their bounds show
  /// that they cannot win.
  template <class Compare>
  void compare_below(const Choice& best, const StartIndex::Tree& tree, std::size_t node, const Work& work, Time there,
                     const Compare& compare) const {
    if (node >= workers_.size()) return compare(node - workers_.size());

    // The more promising child goes first, because its result may exclude the other.
    const std::array hopes{best_case(tree[2 * node], work, there), best_case(tree[2 * node + 1], work, there)};
    const std::size_t first = is_better(hopes[1], hopes[0]) ? 1 : 0;
    for (const std::size_t child : {first, 1 - first})
      if (hopes[child].worker != kNobody && is_better(hopes[child], best))
        compare_below(best, tree, 2 * node + child, work, there, compare);
  }
  void compare_branch(Choice& best, std::uint32_t branch, const Work& work, Time arrival) const;
  const StartIndex::Tree& bounds_for(const Work& work) const;
  /// The tree of `speeds_` for work that is not constrained. It leaves out the branches that the search may skip.
  const StartIndex::Tree& bounds_by_speed(const Work& work) const;
  /// No worker with these bounds is better than the result, if the work reaches it at `there` or later.
  static Choice best_case(const StartIndex::Bound& bound, const Work& work, Time there);
  static bool is_better(const Choice& one, const Choice& other) {
    return std::tie(one.done, one.free, one.worker) < std::tie(other.done, other.free, other.worker);
  }

  struct Worker {
    AgentId id;
    Kind kind;
    Time free;
    std::uint32_t cores = 1;
    /// The ends of the booked tasks, once for each core that they reserve. Empty for a worker with one core.
    std::multiset<Time> ends{};
    std::optional<std::uint64_t> memory{};
    MemoryBookings booked_memory{};

    /// A worker with one core runs one task at a time, so its memory delays none.
    bool can_lack_memory() const { return cores > 1 && memory.has_value(); }
  };

  /// With c cores, a task of s slots starts when all but c - s of the other slots have ended.
  static Time first_free(const Worker& worker, Time idle, std::uint32_t slots = 1) {
    const std::uint32_t others = worker.cores - slots;
    return worker.ends.size() <= others ? idle : *std::prev(worker.ends.end(), others + 1);
  }
  /// A worker that the work avoids gets it only if no other can. Among the rest, the same holds for the author of the
  /// result under review.
  bool suits(const Worker& worker, const Work& work) const;
  static Duration time_at(const Worker& worker, const Work& work);
  /// When the worker's cores and memory let it begin a task that it has received by `arrival`.
  static Time start_at(const Worker& worker, std::uint32_t slots, std::uint64_t memory, Time arrival);
  static Choice choice_of(const Worker& worker, const Work& work, Time arrival);
  static bool able(const Kind& kind, const Work& work) {
    return !work.by_role || (work.kind < 32 && (kind.skills >> work.kind & 1));
  }
  static bool may_skip(std::uint32_t mark, const Work& work) {
    return (work.room != 0 && mark == work.room) || (work.skips_closed && mark == kClosed);
  }
  static Duration time_of(const Kind& kind, const Work& work) {
    if (work.details && work.details->calls) return work.details->calls->expected;
    return work_time(work.flops, kind.speed_at(work.kind));
  }
  void better(Choice& best, const Slot& slot, Time at, Duration takes) const {
    keep_better(best,
                {slot.worker, workers_[slot.position].kind.branch, slot.free, std::max(slot.free, at) + takes, takes});
  }
  static constexpr std::uint32_t kUnknown = UINT32_MAX;
  /// The worker's position in `workers_`, or kUnknown.
  std::uint32_t find(AgentId worker) const;
  void move_free(std::uint32_t position, Time free);
  std::uint32_t mark_of(std::uint32_t branch) const;
  void change_mark(std::uint32_t branch, std::uint32_t from, std::uint32_t to);
  void put(std::uint32_t position);
  void take(std::uint32_t position);

  Heaps groups_;  ///< all workers, grouped by Kind
  Heaps alike_;   ///< the earliest worker of each group, keyed by the branch's mark in place of the branch
  /// The `room` with which each full branch is marked.
  std::map<std::uint32_t, std::uint32_t> marks_;
  std::vector<Worker> workers_;
  /// Each worker with its index in `workers_`, sorted by worker.
  std::vector<std::pair<AgentId, std::uint32_t>> positions_;
  /// Two caches, which the searches bring up to date.
  mutable StartIndex starts_;
  mutable SpeedIndex speeds_;
};

}  // namespace conclave
