// The root's directory of the results that stay with their workers under `data: direct` (data_messages.hpp). It owns
// the holder of each result, and tells holders where to send their results.
//
// If the only holder of a result is gone, its task is *repeated*. The tasks that need the result are *parked* until it
// exists again, so that they do not fill the windows of the workers. The directory decides both, and RootOffice recalls
// and enqueues the tasks.
//
// The results of tasks without successors still go to the root.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "core/outbox.hpp"
#include "protocols/hierarchy/data_messages.hpp"
#include "protocols/hierarchy/profile.hpp"
#include "protocols/hierarchy/root/ledger.hpp"

namespace conclave {

/// Each `ledger` is that of the task's job. `members` are those that the root counts on, and a result of any other
/// holder is lost.
///
/// Invariant: a repeated task is settled in its ledger, and is repeated only once until it has a new result.
class ResultDirectory {
 public:
  /// A task that must be given to a worker again.
  struct Resumed {
    std::uint32_t task = 0;
    /// True if its result is lost. Otherwise it was parked, and its inputs exist again.
    bool repeats = false;
    bool operator==(const Resumed&) const = default;
  };

  /// `holder` has completed the task, which is neither repeated nor parked any more.
  void note_result(TaskName name, AgentId holder);
  /// `holder` says that it does not have the result any more.
  void note_loss(TaskName name, AgentId holder, const Profiles& members);

  /// Has the holders send a worker the inputs that it asks for. If one is lost, it sends nothing, parks the task and
  /// returns true. The caller must then recall the task, and call resume().
  bool locate(const TaskLedger& ledger, const Profiles& members, AgentId worker, const HierarchyLocate& wanted,
              Outbox& out);
  /// Has a large result sent to the planned `worker` of a `successor` before it asks, but only once for each worker.
  void push(const TaskLedger& ledger, const Profiles& members, const HierarchyResult& result, std::uint32_t successor,
            AgentId worker, Outbox& out);
  /// Releases the job's parked tasks whose inputs exist again, and repeats the tasks whose results the others lack.
  std::vector<Resumed> resume(const TaskLedger& ledger, const Profiles& members);

  bool is_repeated(TaskName name) const { return repeated_.contains(name); }
  /// True if the task is open or repeated, and not parked.
  bool needs_worker(const TaskLedger& ledger, TaskName name) const {
    return !parked_.contains(name) && lacks_result(ledger, name);
  }

  void forget_job(std::uint64_t job);
  void clear() { *this = {}; }

 private:
  AgentId holder_of(TaskName result, const Profiles& members) const;
  bool lacks_result(const TaskLedger& ledger, TaskName name) const {
    return !ledger.settled(name.task) || is_repeated(name);
  }

  std::map<TaskName, AgentId> holders_;
  std::set<TaskName> repeated_;
  std::set<TaskName> parked_;
  /// The results that were sent to a worker which has not asked for them yet.
  std::set<std::pair<TaskName, AgentId>> pushed_;
};

}  // namespace conclave
