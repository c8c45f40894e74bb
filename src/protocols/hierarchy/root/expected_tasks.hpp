// The tasks that a root expects of a job, as an ordinary graph that forecasts and the design of roles can read.
//
// A job's script (job_script.hpp) differs from such a graph in two ways. With model calls, it has attempts that only a
// failed call would make necessary, and a forecast leaves these *contingent* tasks out. And it does not list all waits:
// a task waits for its creator, and for the reviews, further attempts and descendants of its predecessors.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "protocols/hierarchy/messages.hpp"
#include "protocols/hierarchy/root/ledger.hpp"

namespace conclave {

/// For each task of the script, whether it is contingent. `ledger` is null if the job has not begun.
std::vector<bool> contingent_tasks(const HierarchyJob& job, const TaskLedger* ledger);

/// Appends the tasks of the script that `is_wanted` selects and that are not contingent, and returns their numbers.
/// Each task follows all that it waits for. Its `after`, `creator` and `previous` become positions in `graph`, and it
/// takes 0 bytes from a task for which it only waits. The written tasks keep their order.
std::vector<std::uint32_t> append_expected_tasks(const HierarchyJob& job, const TaskLedger* ledger,
                                                 const std::function<bool(std::uint32_t)>& is_wanted,
                                                 std::vector<JobTask>& graph);

/// A job that has not begun, with all its expected tasks among `job.tasks`.
struct ExpectedJob {
  explicit ExpectedJob(const HierarchyJob& script);

  /// Reorders a list that follows the script's numbers. Tasks beyond its end get `missing`. An empty list stays empty.
  template <class Entry>
  std::vector<Entry> reordered(const std::vector<Entry>& entries, Entry missing) const {
    std::vector<Entry> result;
    if (entries.empty()) return result;
    result.reserve(numbers.size());
    for (const std::uint32_t number : numbers) result.push_back(number < entries.size() ? entries[number] : missing);
    return result;
  }
  /// Like reordered(), for a list whose entries are numbers of written tasks, or kNoTask. They become positions.
  std::vector<std::uint32_t> renumbered(const std::vector<std::uint32_t>& tasks) const;

  HierarchyJob job;
  /// Each task's number in the script.
  std::vector<std::uint32_t> numbers;
};

}  // namespace conclave
