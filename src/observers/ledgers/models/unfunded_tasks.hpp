// The tasks for which a budget or a spending limit has refused a model call. Their failure is no stop of service.
#pragma once

#include <cstdint>
#include <set>

#include "core/containers/flat_map.hpp"
#include "core/event.hpp"
#include "core/roster.hpp"
#include "words/models/answer_events.hpp"

namespace conclave {

class UnfundedTasks {
 public:
  /// Borrows the roster.
  explicit UnfundedTasks(const Roster& roster) : roster_(roster) {}

  static bool reads_record(const RecordType& kind);
  /// Takes emitted events.
  void observe(const Event& event);

  bool has_task(AgentId owner, TaskKey task) const { return tasks_.contains({owner, task}); }
  /// Looks up the task of this request of the owner's workload.
  bool has_request(AgentId owner, std::uint64_t request) const {
    return !tasks_.empty() && has_task(owner, key_of(owner, request));
  }

 private:
  TaskKey key_of(AgentId owner, std::uint64_t request) const {
    return task_key(roster_.group_of(owner).agents.rank(owner), request);
  }

  const Roster& roster_;
  FlatMap<3, OwnedTask> conversations_;  ///< The task of each open conversation, by caller, session and number.
  /// The callers whose last call timed out. Lost calls use up a budget too, which must not excuse their loss.
  std::set<AgentId> unanswered_;
  std::set<std::pair<AgentId, TaskKey>> tasks_;
};

}  // namespace conclave
