// The events that have ended the units of one kind of work. A unit's critical path begins at the step of its end.
//
// The kind's StageTracker keeps them until the ledger lists the units. A source that sets WorkUnit::end_event needs
// none, but pays for that field also in the runs that do not measure their waits.
#pragma once

#include <cstdint>
#include <vector>

#include "core/checker.hpp"

namespace conclave {

struct WorkUnit;

class WorkEnds {
 public:
  /// Requires ascending times. `owner` is kNobody in all calls or in none. An event without a peer ends the units of
  /// all peers.
  void add(const EventPlace& event, AgentId owner, std::uint64_t number, AgentId peer = kNobody);
  /// Prepares find() after the last event.
  void close();
  /// Returns the first event that names the unit at the time of its end. Its agent is kNobody if there is none.
  EventPlace find(const WorkUnit& unit) const;

 private:
  struct End {
    EventPlace event;
    std::uint64_t number;
    AgentId owner;
    AgentId peer;

    bool operator<(const End& other) const;
  };

  EventPlace find_with_peer(const WorkUnit& unit, AgentId peer) const;

  bool has_owners_ = false;
  bool has_peers_ = false;
  std::vector<End> ends_;
};

}  // namespace conclave
