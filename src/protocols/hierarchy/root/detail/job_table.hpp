// The jobs that an elector knows. A job is *open* from its offer until it is closed or dropped:
//
//   offer ─► waiting ─ begin ─► begun ─ close ─► closed, of which only the report remains
//
// Only a root begins jobs, and all of them wait again when it steps down. A waiting job can also be closed, or dropped
// without a report. All state of an open job is in one entry, and so ends with it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "protocols/hierarchy/messages.hpp"
#include "protocols/hierarchy/root/detail/job_demands.hpp"
#include "protocols/hierarchy/root/ledger.hpp"
#include "protocols/hierarchy/team/task_progress.hpp"

namespace conclave {

class JobTable {
 public:
  using TaskProgress = std::map<TaskName, AssignmentProgress>;
  struct Entry {
    AgentId owner = kNobody;
    HierarchyJobPtr job;
    /// The number of offers before this one.
    std::uint64_t arrival = 0;
    /// A job that waits has no ledger.
    std::optional<TaskLedger> ledger{};
    /// The first result of each task that was completed while the job waited.
    std::map<std::uint32_t, HierarchyResult> early_results{};
    /// The number of failed executions of each task that has any.
    std::map<std::uint32_t, std::uint32_t> failures{};
    bool is_analysed = false;
  };

  /// With `direct_data`, large results stay at their workers.
  explicit JobTable(bool direct_data) : direct_data_(direct_data) {}

  // Transitions.

  /// Returns false if the job is open already. Requires a job that has no report.
  bool offer(AgentId owner, const HierarchyJobPtr& job);
  /// Requires a waiting job, and the urgency of each written task.
  TaskLedger& begin(std::uint64_t job, Time now, std::vector<Duration> urgencies);
  /// The job may be in any state, or unknown.
  void close(const ReportPtr& report);
  /// Requires a waiting job.
  void drop(std::uint64_t job);
  /// All open jobs wait again, without results and failures.
  void forget_progress();

  /// Keeps the result if it is a success and its job waits.
  void keep_early_result(const HierarchyResult& result);
  /// Requires a begun job.
  std::map<std::uint32_t, HierarchyResult> take_early_results(std::uint64_t job);
  /// Returns the number of the task's earlier failures. Requires a begun job.
  std::uint32_t count_failure(TaskName name);
  /// Returns true at the first call for this open job.
  bool mark_analysed(std::uint64_t job);

  // States.

  /// The open jobs, by their numbers.
  const std::map<std::uint64_t, Entry>& open() const { return open_; }
  bool empty() const { return open_.empty(); }
  std::size_t size() const { return open_.size(); }
  std::size_t begun() const { return open_.size() - waiting_.size(); }
  bool has_waiting() const { return !waiting_.empty(); }
  /// The waiting jobs, in the order of their numbers.
  std::vector<const Entry*> waiting() const;
  /// The lowest `arrival` of a waiting job, or UINT64_MAX if none waits.
  std::uint64_t first_waiting_arrival() const {
    return waiting_arrivals_.empty() ? UINT64_MAX : *waiting_arrivals_.begin();
  }
  /// The ledgers of the begun jobs, in the order of their numbers.
  std::vector<const TaskLedger*> ledgers() const;
  /// Returns null unless the job has begun.
  TaskLedger* ledger(std::uint64_t job);
  const TaskLedger* ledger(std::uint64_t job) const;
  /// Returns null unless the job is closed.
  const HierarchyReport* report(std::uint64_t job) const;
  /// Requires an open job.
  bool has_failed(TaskName name) const { return open_.at(name.job).failures.contains(name.task); }
  bool has_had_offer() const { return latest_ != nullptr; }
  /// The open job with the lowest number or, between jobs, the latest offer. Requires has_had_offer().
  const HierarchyJob& first_or_latest() const;

  // The work that remains.

  /// The demands of all tasks of the open jobs, also of those that have ended.
  const JobDemands& demands() const { return demands_; }
  /// The kinds of the remaining tasks that are below `roles`, as bits.
  std::uint32_t needed_kinds(std::size_t roles) const;
  /// The work for which roles are designed, as one graph. It includes the tasks that jobs will create. Between jobs it
  /// is the latest job.
  std::vector<JobTask> remaining_tasks() const;
  /// Appends one job's part of remaining_tasks(), without the work that `progress` shows as done.
  void append_remaining(const Entry& entry, const TaskProgress& progress, std::vector<JobTask>& tasks) const;
  /// The bytes of a task's result that come up to the root. With direct data, the root needs only what it forwards to
  /// successors with their orders, and the results of tasks that have none.
  std::uint64_t result_bytes(const TaskLedger& ledger, std::uint32_t task) const;

 private:
  void erase(std::uint64_t job);
  bool needs_role(const Entry& entry, std::uint32_t task) const;

  bool direct_data_;
  std::map<std::uint64_t, Entry> open_;
  /// The jobs whose entries have no ledger.
  std::set<std::uint64_t> waiting_;
  std::set<std::uint64_t> waiting_arrivals_;
  JobDemands demands_;
  /// An owner that has missed a report can offer its job again at any later time, so none is forgotten.
  std::map<std::uint64_t, ReportPtr> reports_;
  std::uint64_t offers_ = 0;
  HierarchyJobPtr latest_;
};

}  // namespace conclave
