// Who would have a task done soonest. Of each worker it is known how fast it is at which kind of task, when it is free,
// and in whose branch it is; a task goes where its end is earliest, counted from when its data can be there (HEFT:
// Topcuoglu, Hariri, Wu 2002). Workers that are alike differ only in when they are free, so the first of them stands
// for all, unless it is in a branch that the task must not go to.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <tuple>
#include <vector>

#include "core/ids.hpp"
#include "core/time.hpp"
#include "core/units.hpp"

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
    std::uint32_t kind = 0;  ///< of the task
    bool by_role = true;     ///< only those who work at such tasks may do it
  };
  struct Choice {
    AgentId worker = kNobody;
    std::uint32_t branch = 0;
    Time free;         ///< when it begins to be idle, or has begun
    Time done;         ///< kFarFuture if there is nobody
    Duration takes{};  ///< the work alone
  };

  void clear() { groups_.clear(), alike_.clear(), workers_.clear(); }
  void add(AgentId worker, Kind kind, Time free, std::uint32_t cores = 1);
  bool has(AgentId worker) const { return workers_.contains(worker); }
  bool can(AgentId worker, const Work& work) const {
    const auto known = workers_.find(worker);
    return known != workers_.end() && able(known->second.kind, work);
  }
  const Kind& kind(AgentId worker) const { return workers_.at(worker).kind; }
  void set_free(AgentId worker, Time free);
  /// 1 for an agent that is no worker here.
  std::uint32_t cores(AgentId worker) const;
  /// The worker has one more task, until `done`. Returns when its first core is free. Requires has().
  Time book(AgentId worker, Time done);
  /// Undoes book(), except for the time at which the worker is free. Returns that time as it follows from the other
  /// tasks of a worker with several cores, and `now` if a core is idle.
  Time release(AgentId worker, Time done, Time now);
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

 private:
  using Slot = std::pair<Time, AgentId>;  ///< when a worker is free, and who it is
  using Groups = std::map<Kind, std::set<Slot>>;
  struct Worker {
    Kind kind;
    Time free;
    std::uint32_t cores = 1;
    std::multiset<Time> ends{};  ///< of its tasks, if it has several cores
  };

  /// With c cores, the next task starts when all but c - 1 of the others have ended.
  static Time first_free(const Worker& worker, Time idle) {
    return worker.ends.size() < worker.cores ? idle : *std::prev(worker.ends.end(), worker.cores);
  }
  static bool able(const Kind& kind, const Work& work) {
    return !work.by_role || (work.kind < 32 && (kind.skills >> work.kind & 1));
  }
  static Duration time_of(const Kind& kind, const Work& work) {
    return work_time(work.flops, kind.speed_at(work.kind));
  }
  static void better(Choice& best, const Slot& slot, std::uint32_t branch, Time at, Duration takes) {
    const Choice other{slot.second, branch, slot.first, std::max(slot.first, at) + takes, takes};
    if (std::tie(other.done, other.free, other.worker) < std::tie(best.done, best.free, best.worker)) best = other;
  }
  void put(AgentId worker, const Worker& what);
  void take(AgentId worker, const Worker& what);

  Groups groups_;  ///< none is empty
  Groups alike_;   ///< likewise, whatever the branch, which is 0 in all of them
  std::map<AgentId, Worker> workers_;
};

}  // namespace conclave
