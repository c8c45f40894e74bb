// The kinds of tasks and the constraints on workers that a set of jobs has. The root asks for them at each offer, and
// the jobs of a backlog mostly have the same ones.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <tuple>
#include <utility>
#include <vector>

#include "core/assert.hpp"
#include "protocols/hierarchy/messages.hpp"

namespace conclave {

class JobDemands {
 public:
  /// The cores, the memory, and the workers in the table of times.
  using Constraint = std::tuple<std::uint32_t, std::uint64_t, std::vector<AgentId>>;
  struct Demand {
    JobTask example;
    /// The number of lists that have such a task. Each job has one of written tasks, and one of later ones.
    int lists = 0;
  };

  void add(const HierarchyJob& job) { count(job, 1); }
  /// Requires a job that was added.
  void remove(const HierarchyJob& job) { count(job, -1); }

  /// The kinds below `roles` of which a job has a task, as bits.
  std::uint32_t kinds(std::size_t roles) const {
    std::uint32_t kinds = 0;
    for (std::size_t kind = 0; kind < roles && kind < kKinds; kind++)
      if (tasks_of_kind_[kind] > 0) kinds |= 1u << kind;
    return kinds;
  }
  const std::map<Constraint, Demand>& constraints() const { return constraints_; }

 private:
  static constexpr std::size_t kKinds = 32;

  static Constraint constraint_of(const TaskDetails& needs) {
    std::vector<AgentId> listed;
    listed.reserve(needs.times.size());
    for (const WorkerTime& entry : needs.times) listed.push_back(entry.worker);
    return {needs.cores, needs.memory, std::move(listed)};
  }

  void count(const HierarchyJob& job, int change) {
    for (const auto* tasks : {&job.tasks, &job.later}) {
      std::map<Constraint, const JobTask*> distinct;
      for (const JobTask& task : *tasks) {
        if (task.kind < kKinds) tasks_of_kind_[task.kind] += change;
        if (details_of(task).constrained()) distinct.try_emplace(constraint_of(details_of(task)), &task);
      }

      for (const auto& [constraint, task] : distinct) {
        Demand& demand = constraints_[constraint];
        if (demand.lists == 0) demand.example = *task;
        demand.lists += change;
        CONCLAVE_ASSERT(demand.lists >= 0);
        if (demand.lists == 0) constraints_.erase(constraint);
      }
    }
  }

  std::array<std::int64_t, kKinds> tasks_of_kind_{};
  std::map<Constraint, Demand> constraints_;
};

}  // namespace conclave
