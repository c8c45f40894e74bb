// What the engine records beside the events. Observers read it after the run, through RunEnd::logs.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "core/checker.hpp"
#include "observers/ledgers/link_contention.hpp"

namespace conclave {

struct MovementLog;

struct RunLogs {
  std::shared_ptr<const MovementLog> movement{};  ///< It is null if no agent has a position.
  LinkContention contention{};
  std::vector<std::uint32_t> hosts{};  ///< The number of each agent's host.
  std::vector<bool> has_drawn{};       ///< For each agent, whether it has used its random stream.

  /// If the logs are empty, every agent has a host of its own.
  std::uint32_t host_of(AgentId id) const { return index(id) < hosts.size() ? hosts[index(id)] : index(id); }
};

/// Returns empty logs if the run has kept none.
inline const RunLogs& logs_of(const RunEnd& end) {
  static const RunLogs none;
  return end.logs ? *end.logs : none;
}

}  // namespace conclave
