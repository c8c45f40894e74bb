// The workloads of a run. The executors and the observers read the same schedules from here.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <vector>

#include "simulator/engine/workload/group_workload.hpp"

namespace conclave {

/// Groups are addressed by their position in the scenario.
class Workloads {
 public:
  /// Borrows the scenario.
  explicit Workloads(const Scenario& scenario) : groups_(scenario.roster.groups()) {
    for (const GroupSection& group : scenario.groups) {
      auto& workload = workloads_.emplace_back();
      if (!group.workload || group.workload->requests == 0) continue;
      workload = std::make_unique<const GroupWorkload>(group, scenario.seed, Time(scenario.stop_at));
      largest_payload_bytes_ = std::max(largest_payload_bytes_, workload->largest_payload_bytes());
    }
  }

  /// Null if the group has no requests.
  const GroupWorkload* of(std::size_t group) const { return workloads_[group].get(); }
  OfferSchedule schedule(std::size_t group, AgentId id) const {
    return of(group) ? of(group)->schedule(groups_[group].agents.rank(id)) : OfferSchedule{};
  }
  void prefetch(int level, std::size_t group, AgentId id, std::uint64_t number) const {
    if (of(group)) of(group)->prefetch(level, groups_[group].agents.rank(id), number);
  }
  std::uint32_t sample_payload_bytes(std::size_t group, AgentId id, std::uint64_t number) const {
    return of(group)->sample_payload_bytes(groups_[group].agents.rank(id), number);
  }
  std::uint64_t largest_payload_bytes() const { return largest_payload_bytes_; }

 private:
  const std::vector<Group>& groups_;
  std::vector<std::unique_ptr<const GroupWorkload>> workloads_;
  std::uint64_t largest_payload_bytes_ = 0;
};

}  // namespace conclave
