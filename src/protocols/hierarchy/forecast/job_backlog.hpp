// The begun jobs, divided into those that a forecast must visit and those that only queue.
//
// A job queues while none of its tasks has a worker or has ended. Its work does not change meanwhile, so it is part of
// running sums. A new job that goes behind all queued ones needs only these sums, however long the queue is.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <tuple>

#include "core/time.hpp"
#include "protocols/hierarchy/root/prediction.hpp"

namespace conclave {

/// A task with a higher precedence goes first.
using TaskPrecedence = std::tuple<std::uint32_t, std::uint64_t, Duration>;

/// The work of jobs that queue.
struct QueuedWork {
  /// The tasks that exist. Their bytes are not counted.
  TaskTotals existing;
  /// These tasks, and those that are certain to be added.
  TaskTotals expected;
  /// The flops of the longest chain for which an existing task waits.
  double chain_flops = 0;
  TaskPrecedence least{UINT32_MAX, UINT64_MAX, Duration::max()};
};

class JobBacklog {
 public:
  /// A job begins, and is visited. `size` is the sum of the flops and the bytes of all tasks in its script.
  void begin(std::uint64_t job, double size);
  /// The latest job to begin, unless it has started since.
  std::optional<std::uint64_t> newcomer() const { return newcomer_; }
  /// The newcomer queues, unless it would make the sums inexact. Requires a newcomer.
  void queue_newcomer(const QueuedWork& work);
  /// A task of the job has a worker or has ended, so the job is visited from now on. It may be unknown.
  void note_started(std::uint64_t job);
  /// The job may be unknown.
  void end(std::uint64_t job);

  /// The begun jobs that do not queue.
  const std::set<std::uint64_t>& visited() const { return visited_; }
  /// The work of the queued jobs, if all their tasks have at least this precedence. Returns nothing if some have less,
  /// or if a sum over all begun jobs could depend on its order.
  std::optional<QueuedWork> queued_before(const TaskPrecedence& least) const;

 private:
  bool has_exact_sums() const;

  std::map<std::uint64_t, std::uint64_t> sizes_;  ///< of all begun jobs, each limited to a size that is inexact
  __extension__ unsigned __int128 total_size_ = 0;
  std::set<std::uint64_t> visited_;
  std::optional<std::uint64_t> newcomer_;

  std::map<std::uint64_t, QueuedWork> queued_;
  TaskTotals existing_, expected_;  ///< These are the sums over `queued_`, and the next two have its other fields.
  std::multiset<double> chains_;
  std::multiset<TaskPrecedence> precedences_;
};

}  // namespace conclave
