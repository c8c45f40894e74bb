// For how long each member has run at least one task. With several cores, that is less than the sum of their times.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "core/event.hpp"
#include "words/hierarchy/events.hpp"
#include "words/hierarchy/task_events.hpp"

namespace conclave {

/// An execution that is recalled, or ends with its host, does not count.
class Occupation {
 public:
  /// Requires an emitted event.
  void observe(const Event& event) {
    const auto begin = [&](const auto& task) { members_[event.agent].running[{task.job, task.task}] = event.time; };
    const auto end = [&](const auto& task) { members_[event.agent].stop({task.job, task.task}, event.time); };
    dispatch<TaskStarted, TaskResumed, TaskPreempted, TaskFinished>(
        *event.record,
        Overload{[&](const TaskStarted& task) { begin(task); }, [&](const TaskResumed& task) { begin(task); },
                 [&](const TaskPreempted& task) { end(task); }, [&](const TaskFinished& task) { end(task); }});
  }

  Duration of(AgentId member) const {
    const auto known = members_.find(member);
    return known == members_.end() ? Duration() : known->second.total;
  }

 private:
  using Task = std::pair<std::uint64_t, std::uint32_t>;
  struct Member {
    std::map<Task, Time> running;                ///< since when
    std::vector<std::pair<Time, Time>> periods;  ///< disjoint and ascending; those that a running task may overlap
    Duration total{};

    void stop(const Task& task, Time now) {
      const auto started = running.extract(task);
      if (!started) return;
      Time from = started.mapped();
      for (; !periods.empty() && periods.back().second >= from; periods.pop_back()) {
        total -= periods.back().second - periods.back().first;
        from = std::min(from, periods.back().first);
      }
      total += now - from;
      running.empty() ? periods.clear() : void(periods.emplace_back(from, now));
    }
  };
  std::map<AgentId, Member> members_;
};

}  // namespace conclave
