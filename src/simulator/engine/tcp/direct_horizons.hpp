// Until when each agent's messages may take TCP's direct path (direct_sends.hpp).
//
// That path assumes that a link keeps its rate, and that no connection is reset. Limits and outages are known before
// the run, so a message may take it if it is acknowledged before the first of them at either end.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

#include "core/ids.hpp"
#include "core/time.hpp"

namespace conclave {

class DirectHorizons {
 public:
  explicit DirectHorizons(std::uint32_t agents) : agents_(agents) {}

  /// Moves the agent's horizon to this time, unless it is earlier already.
  void lower(AgentId id, Time time) {
    if (time == kNever) return;
    horizons_.resize(agents_, kNever);
    horizons_[index(id)] = std::min(horizons_[index(id)], time);
  }

  /// Returns kNever if nothing ever disturbs the agent.
  Time of(AgentId id) const { return horizons_.empty() ? kNever : horizons_[index(id)]; }
  Time earliest_of(AgentRange agents) const {
    Time earliest = kNever;
    if (horizons_.empty()) return earliest;
    for (const AgentId id : agents) earliest = std::min(earliest, horizons_[index(id)]);
    return earliest;
  }

 private:
  std::uint32_t agents_;
  std::vector<Time> horizons_;  ///< The index is the agent. It is empty while all horizons are kNever.
};

}  // namespace conclave
