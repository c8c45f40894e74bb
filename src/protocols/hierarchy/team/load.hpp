// The work in a branch that its manager cannot count.
//
// A manager tells idle workers and waiting tasks from the number of tasks that it has given to each branch. That number
// is wrong if the branch runs a task twice, has borrowed or lent one, or has brought one from an earlier organisation.
// For as long as that lasts, the head of the branch reports its true load at each heartbeat.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "core/record.hpp"
#include "protocols/hierarchy/messages.hpp"

namespace conclave {

/// A subordinate tells its manager how many cores the tasks in its branch need.
struct HierarchyLoad : RecordOf<HierarchyLoad> {
  static constexpr std::string_view kName = "hierarchy_load";
  Epoch epoch;
  /// The tasks in the sender's charge that have not ended, in ascending order.
  std::vector<TaskName> names;
  std::uint64_t cores = 0;
  /// The part of `cores` that each kind of task needs.
  std::vector<std::uint32_t> by_kind;
  static void fields(auto& self, auto& field) {
    field("epoch", self.epoch);
    field("names", self.names);
    field("cores", self.cores);
    field("by_kind", self.by_kind);
  }

  void add(const JobTask& task) {
    constexpr std::uint32_t kKinds = 32;
    const std::uint32_t needed = details_of(task).cores;
    cores += needed;
    if (task.kind >= kKinds) return;
    if (task.kind >= by_kind.size()) by_kind.resize(task.kind + 1);
    by_kind[task.kind] += needed;
  }
};

}  // namespace conclave
