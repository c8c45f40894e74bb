// A rule that can end a run before `stop_at`. The run pauses at the times that the rule chooses, and shows it what is
// pending. A pause changes no event, and what the rule sees does not depend on the executor or on threads.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "core/ids.hpp"
#include "core/time.hpp"

namespace conclave {

struct PendingInputs {
  /// By then all timers that are due before `stop_at` have expired, and messages in flight have crossed an undisturbed
  /// network. Nothing if there is neither.
  std::optional<Time> until;
  bool messages = false;      ///< some are in flight, or wait for their receivers
  bool activities = false;    ///< a computation or a flow has not ended
  std::vector<AgentId> busy;  ///< in ascending order: their processor or access link has a backlog
  /// The last time at which a host or link goes down, returns or changes; nothing if none does. It is kNever if a link
  /// stays down or follows a profile.
  std::optional<Time> platform_changes;
  std::uint64_t events = 0;  ///< of the run so far
};

/// Where an EndRule has found that the run may end.
struct SettledPoint {
  Time at = kNever;
  std::uint64_t events = 0;  ///< until then
};

class EndRule {
 public:
  /// kNever for no pause. The engine rounds this time, and those of look(), up to a multiple of the lookahead.
  virtual Time first_look() const = 0;
  /// All observers have seen every event before `now`. Returns the time of the next look, or nothing if the run may
  /// end.
  virtual std::optional<Time> look(Time now, const PendingInputs& pending) = 0;
  /// True if the time of the last look replaces `stop_at`. Otherwise the rest of the run counts as having no events.
  virtual bool moves_end() const { return false; }

 protected:
  ~EndRule() = default;
};

}  // namespace conclave
