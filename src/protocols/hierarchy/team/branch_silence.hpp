// Evidence against subordinates that take tasks and never answer. The deadline of a single task cannot show that if the
// task expires first, if it is sent again because its result is missing, or if the backlog grows faster than time.
//
// An *answer* is a result, a returned task, or the notice that a recall has stopped a running task. A branch that works
// sends one whenever an execution ends, however wrong the estimates are. Any answer erases the evidence.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "protocols/hierarchy/messages.hpp"

namespace conclave {

/// The evidence since a subordinate's last answer.
class BranchSilence {
 public:
  /// The subordinate has had this task since the last call, for which its data may need `transfer`.
  void note_busy(Time now, TaskName task, Duration transfer);
  void note_idle(Time now) { checked_ = excused_until_ = now; }
  /// Something other than its tasks can explain the silence until then.
  void excuse(Time until);
  void note_recall(Time now) { recalls_.add(now); }
  void note_retransmission(Time now) { retransmissions_.add(now); }
  /// A heartbeat lists these tasks, ascending. `has_order` says that this manager has given it one of them.
  void note_heartbeat(Time now, const std::vector<TaskName>& held, bool has_order);

  /// True if tasks have repeatedly ended without an answer, over more than `allowed`. Every task that may have delayed
  /// them must have ended too, at least `grace` ago.
  bool loses_tasks(Time now, Duration allowed, Duration grace);
  /// True if the subordinate has had tasks without a break or an excuse for more than `allowed`.
  bool keeps_tasks(Time until, Duration allowed) const;
  TaskName task() const { return task_; }

 private:
  /// Counts the events of one instant once.
  struct Occasions {
    std::uint32_t count = 0;
    Time last;
    void add(Time now);
  };

  std::optional<Time> checked_;
  Time excused_until_;
  Duration busy_{};
  Duration transfer_{};
  TaskName task_;
  Occasions recalls_;
  Occasions retransmissions_;
  /// True once a heartbeat has shown that orders reach the subordinate, so that the fault is not this manager's.
  bool receives_ = false;
  bool suspected_ = false;
  /// The tasks that every heartbeat has listed since the subordinate was suspected. Unset before the first one.
  std::optional<std::vector<TaskName>> pending_;
  Time pending_until_;
};

}  // namespace conclave
