// The timers and the work that a process has pending. A layer that can end the process inside it keeps one, so that
// no later process gets an input that an earlier one asked for.
#pragma once

#include <set>

#include "core/outbox.hpp"

namespace conclave {

class ProcessState {
 public:
  /// Takes each effect that the layer lets out of the process.
  void track(const Effect& effect);
  /// Returns true if the present process has set the timer.
  bool timer_fired(TimerKey key) { return timers_.erase(key) > 0; }
  /// Returns false if an earlier process began the work.
  bool work_finished(WorkKey key);

  /// Ends the process: cancels its timers. The engine stops its work, and no later process gets that input.
  void end(Outbox& out);
  /// Forgets all timers and work, because something outside the layer has discarded them.
  void forget() { *this = {}; }

 private:
  std::set<TimerKey> timers_;
  // A later process may use the key of work whose end is still to be reported, so keys are counted.
  std::multiset<WorkKey> work_;
  std::multiset<WorkKey> orphaned_work_;
};

}  // namespace conclave
