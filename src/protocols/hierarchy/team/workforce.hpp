// Who would have a task done soonest. Of each worker it is known how fast it is at which kind of task, when it is free,
// and in whose branch it is; a task goes where its end is earliest, counted from when its data can be there (HEFT:
// Topcuoglu, Hariri, Wu 2002). Workers that are alike differ only in when they are free, so the first of them stands
// for all, unless it is in a branch that the task must not go to. A task with cores, memory or a table of times is
// compared on every worker.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <tuple>
#include <vector>

#include "core/ids.hpp"
#include "core/time.hpp"
#include "core/units.hpp"
#include "protocols/hierarchy/task_details.hpp"

namespace conclave {

/// How long work takes at a speed, in operations a second.
Duration work_time(std::uint64_t flops, std::uint64_t speed);

/// How long so many bytes take on a link that has nothing else to do.
Duration transfer_time(std::uint64_t bytes, Bandwidth bandwidth);

class Workforce {
 public:
  /// What workers that are alike have in common.
  struct Kind {
    std::uint32_t branch = 0;
    std::uint32_t skills = 0;            ///< bit k: it works at tasks of kind k
    std::uint64_t speed = 1;             ///< of its machine, in operations a second
    std::vector<std::uint32_t> paces{};  ///< by kind of task, in thousandths of who is able; all able if empty
    auto operator<=>(const Kind&) const = default;

    std::uint64_t speed_at(std::uint32_t kind) const {
      return kind < paces.size() ? speed / 1000 * paces[kind] + speed % 1000 * paces[kind] / 1000 : speed;
    }
  };
  struct Work {
    std::uint64_t flops = 0;
    std::uint32_t kind = 0;                ///< of the task
    bool by_role = true;                   ///< only those who work at such tasks may do it
    const TaskDetails* details = nullptr;  ///< borrowed
  };
  struct Choice {
    AgentId worker = kNobody;
    std::uint32_t branch = 0;
    Time free;                ///< when it begins to be idle, or has begun
    Time done;                ///< kFarFuture if there is nobody
    Duration takes{};         ///< the work alone
    std::uint32_t slots = 1;  ///< cores that it reserves
  };

  void clear() { groups_.clear(), alike_.clear(), workers_.clear(); }
  void add(AgentId worker, Kind kind, Time free, std::uint32_t cores = 1, std::optional<std::uint64_t> memory = {});
  bool has(AgentId worker) const { return workers_.contains(worker); }
  bool can(AgentId worker, const Work& work) const {
    const auto known = workers_.find(worker);
    return known != workers_.end() && suits(worker, known->second, work);
  }
  bool anybody_can(const Work& work) const;
  /// The expected time of the work on that worker. Requires has().
  Duration time_on(AgentId worker, const Work& work) const;
  const Kind& kind(AgentId worker) const { return workers_.at(worker).kind; }
  void set_free(AgentId worker, Time free);
  /// 1 for an agent that is no worker here.
  std::uint32_t cores(AgentId worker) const;
  /// The worker has one more task, until `done`. Returns when its first core is free. Requires has().
  Time book(AgentId worker, Time done, std::uint32_t slots = 1);
  /// Undoes book(), except for the time at which the worker is free. Returns that time as it follows from the other
  /// tasks of a worker with several cores, and `now` if a core is idle.
  Time release(AgentId worker, Time done, Time now, std::uint32_t slots = 1);
  /// Those that may do the work, ascending.
  std::vector<AgentId> able_workers(const Work& work) const;
  void set_speed(AgentId worker, std::uint64_t speed);

  /// That worker, to which the work could come then.
  Choice of(AgentId worker, const Work& work, Time arrival) const;
  /// `arrival(branch)` says when the work could be there; kFarFuture where it must not go. No branch but those of
  /// `near` has it before `there`, which is kFarFuture if it may go nowhere else. Of equal ends the worker that has
  /// been idle longest.
  template <class Arrival>
  Choice soonest(const Work& work, const std::vector<std::uint32_t>& near, Time there, Arrival&& arrival) const {
    if (!work.details || !work.details->constrained()) {
      const Choice best = soonest_of_alike(work, near, there, arrival);
      if (!work.details || best.worker == kNobody || best.worker != work.details->author) return best;
    }
    Choice best{.done = kFarFuture};
    for (const auto& [id, worker] : workers_) {
      const std::uint32_t branch = worker.kind.branch;
      if (there == kFarFuture && std::ranges::find(near, branch) == near.end()) continue;
      if (const Time at = suits(id, worker, work) ? arrival(branch) : kFarFuture; at != kFarFuture)
        keep_better(best, of(id, work, at));
    }
    return best;
  }
  /// The one that ends first, or else has been idle longest.
  static void keep_better(Choice& best, const Choice& other) {
    if (std::tie(other.done, other.free, other.worker) < std::tie(best.done, best.free, best.worker)) best = other;
  }
  /// True if `other` has a worker, and needs at most 10% more time from now than `best`.
  static bool hardly_later(const Choice& other, const Choice& best, Time now) {
    return other.worker != kNobody && (other.done - now) / 11 <= (best.done - now) / 10;
  }

 private:
  template <class Arrival>
  Choice soonest_of_alike(const Work& work, const std::vector<std::uint32_t>& near, Time there,
                          Arrival& arrival) const {
    Choice best{.done = kFarFuture};
    for (const std::uint32_t branch : near) {
      const Time at = arrival(branch);
      for (auto group = groups_.lower_bound(Kind{.branch = branch});
           at != kFarFuture && group != groups_.end() && group->first.branch == branch; ++group)
        if (able(group->first, work)) better(best, *group->second.begin(), branch, at, time_of(group->first, work));
    }
    for (auto group = alike_.begin(); there != kFarFuture && group != alike_.end(); ++group) {
      if (!able(group->first, work)) continue;
      const Duration takes = time_of(group->first, work);
      for (const Slot& slot : group->second) {
        if (std::max(slot.first, there) + takes > best.done) break;  // those behind it are free even later
        const std::uint32_t branch = workers_.at(slot.second).kind.branch;
        const Time at = arrival(branch);
        if (at == kFarFuture) continue;
        better(best, slot, branch, at, takes);
        if (at <= there) break;
      }
    }
    return best;
  }

  using Slot = std::pair<Time, AgentId>;  ///< when a worker is free, and who it is
  using Groups = std::map<Kind, std::set<Slot>>;
  struct Worker {
    Kind kind;
    Time free;
    std::uint32_t cores = 1;
    std::multiset<Time> ends{};  ///< of its tasks, if it has several cores; once for each slot
    std::optional<std::uint64_t> memory{};
  };

  /// With c cores, a task of s slots starts when all but c - s of the other slots have ended.
  static Time first_free(const Worker& worker, Time idle, std::uint32_t slots = 1) {
    const std::uint32_t others = worker.cores - slots;
    return worker.ends.size() <= others ? idle : *std::prev(worker.ends.end(), others + 1);
  }
  /// The author of a result reviews it only if no other worker can.
  bool suits(AgentId id, const Worker& worker, const Work& work) const;
  static bool able(const Kind& kind, const Work& work) {
    return !work.by_role || (work.kind < 32 && (kind.skills >> work.kind & 1));
  }
  static Duration time_of(const Kind& kind, const Work& work) {
    if (work.details && work.details->calls) return work.details->calls->expected;
    return work_time(work.flops, kind.speed_at(work.kind));
  }
  static void better(Choice& best, const Slot& slot, std::uint32_t branch, Time at, Duration takes) {
    keep_better(best, {slot.second, branch, slot.first, std::max(slot.first, at) + takes, takes});
  }
  void put(AgentId worker, const Worker& what);
  void take(AgentId worker, const Worker& what);

  Groups groups_;  ///< none is empty
  Groups alike_;   ///< likewise, whatever the branch, which is 0 in all of them
  std::map<AgentId, Worker> workers_;
};

}  // namespace conclave
