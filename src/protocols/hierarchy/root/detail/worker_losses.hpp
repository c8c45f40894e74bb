// Counts the workers that were lost while they ran each task, for `worker_loss_limit`. A task that crashes its workers
// would otherwise be assigned again until none is left. This type owns the limit and the losses of the open jobs'
// tasks. A manager decides which tasks were running (task_progress.hpp), and RootOffice fails a task that reaches the
// limit.
#pragma once

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <set>

#include "core/ids.hpp"
#include "protocols/hierarchy/messages.hpp"

namespace conclave {

/// Invariant: a loss counts once for each task, however often its manager reports it.
class WorkerLosses {
 public:
  struct Loss {
    AgentId manager = kNobody;
    AgentId worker = kNobody;
    /// The manager's number for this loss. A worker that returns can be lost again under another number.
    std::uint64_t incident = 0;
    auto operator<=>(const Loss&) const = default;
  };
  enum class Count { known_loss, below_limit, limit_reached };

  void set_limit(std::optional<std::uint32_t> limit) { limit_ = limit; }
  bool has_limit() const { return limit_.has_value(); }

  /// Counts a loss against a task that the worker was running. Requires has_limit().
  Count count(TaskName task, const Loss& loss);
  void forget_job(std::uint64_t job);
  /// Forgets all losses, and keeps the limit.
  void clear() { losses_.clear(); }

 private:
  std::optional<std::uint32_t> limit_;
  std::map<TaskName, std::set<Loss>> losses_;
};

}  // namespace conclave
