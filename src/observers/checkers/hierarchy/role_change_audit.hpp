// Verifies the changes of role that workers make on their own, for the checker `capacity`:
//
// - The scenario allows them, and the worker has declared the ability and the room for its new set of roles.
// - A worker changes only for a task that it starts at once, and keeps the role while that task runs. So roles cannot
//   oscillate without work.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "core/checker.hpp"
#include "words/hierarchy/role_events.hpp"

namespace conclave {

class RoleChangeAudit {
 public:
  explicit RoleChangeAudit(const RunFacts& facts) : roster_(facts.roster), estimate_(facts.estimate) {}

  static bool reads_record(const RecordType& kind);
  /// Takes the emitted records and the restarts of truthful agents. Returns what the agent does wrong, or "".
  std::string observe(const Event& event);

 private:
  using Task = std::pair<std::uint64_t, std::uint32_t>;
  struct Worker {
    std::optional<Task> announced;          ///< The task that the worker must start next.
    std::map<std::string, Task> taken_for;  ///< The task for which each role was taken, while it runs.
  };

  std::string on_change(AgentId agent, const RoleChanged& change);
  std::string check_limits(AgentId agent, const RoleChanged& change) const;

  const Roster& roster_;
  const NetworkEstimate& estimate_;
  std::map<AgentId, RecordPtr> profiles_;
  std::map<AgentId, Worker> workers_;  ///< The workers that have changed their role.
};

}  // namespace conclave
