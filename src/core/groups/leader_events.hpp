// The events by which an agent names the leader of its group. Each family registers its own, and `GROUP[leader]` reads
// them if no message shows a leader (simulator/engine/agents/leader_rule.hpp).
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "core/ids.hpp"
#include "core/record.hpp"

namespace conclave {

struct AnnouncedLeader {
  std::uint64_t view = 0;
  AgentId leader = kNobody;
};

/// Returns nothing for an event of another kind.
using LeaderEventReader = std::optional<AnnouncedLeader> (*)(const Record& event);

inline std::vector<LeaderEventReader>& leader_event_readers() {
  static std::vector<LeaderEventReader> readers;
  return readers;
}

/// Call it before main(). Returns true.
inline bool declare_leader_event(LeaderEventReader reader) {
  leader_event_readers().push_back(reader);
  return true;
}

}  // namespace conclave
