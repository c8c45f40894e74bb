// A rule that can end a run before `stop_at`. The run pauses at the times that the rule chooses, and passes it a
// summary of the pending inputs. A pause changes no event, and the summary does not depend on the executor or on
// threads. Pauses lie at multiples of the lookahead, where both executors are in the same state, so they end at the
// same event.
//
// SettledEnd is the rule of `stop_early`, which IdleDeclarations must allow. WorkEnd passes its looks on to that rule,
// or replaces it under `stop_after_work`. It also counts the events that come after the last work.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "core/ids.hpp"
#include "core/time.hpp"

namespace conclave {

struct PendingInputs {
  /// The time by which all timers that are due before `stop_at` will have expired, and all messages in flight will have
  /// arrived if no fault delays them. Empty if there are no such timers or messages.
  std::optional<Time> until;
  bool messages = false;      ///< a message is in flight, or waits for its receiver
  bool activities = false;    ///< a computation or a flow has not ended
  std::vector<AgentId> busy;  ///< the agents whose processor or access link has a backlog, ascending
  /// The last time at which a host or link goes down, returns or changes; nothing if none does. It is kNever if a link
  /// stays down or follows a profile.
  std::optional<Time> platform_changes;
  std::uint64_t events = 0;  ///< the number of events so far
  /// The arrival of the oldest input that waits for a busy agent; kNever if there is none. Paused agents do not count.
  Time waiting_since = kNever;
};

/// The point at which an EndRule has found that the run may end.
struct SettledPoint {
  Time at = kNever;
  std::uint64_t events = 0;  ///< the number of events up to `at`
};

class EndRule {
 public:
  /// The time of the first pause, or kNever for none. The engine rounds this time, and those that look() returns, up to
  /// a multiple of the lookahead.
  virtual Time first_look() const = 0;
  /// Called at a pause, when all observers have seen every event before `now`. Returns the time of the next pause, or
  /// nothing if the run may end.
  virtual std::optional<Time> look(Time now, const PendingInputs& pending) = 0;
  /// True if the time of the last pause replaces `stop_at`. Otherwise the rest of the run counts as having no events.
  virtual bool moves_end() const { return false; }

 protected:
  ~EndRule() = default;
};

}  // namespace conclave
