// What the engine records beside the events. Observers read it after the run, through RunEnd::logs.
#pragma once

#include <memory>

#include "core/checker.hpp"
#include "observers/ledgers/link_contention.hpp"

namespace conclave {

struct MovementLog;

struct RunLogs {
  std::shared_ptr<const MovementLog> movement{};  ///< It is null if no agent has a position.
  LinkContention contention{};
};

/// Returns empty logs if the run has kept none.
inline const RunLogs& logs_of(const RunEnd& end) {
  static const RunLogs none;
  return end.logs ? *end.logs : none;
}

}  // namespace conclave
