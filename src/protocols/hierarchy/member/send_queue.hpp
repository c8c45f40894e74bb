// Tracks the queue at a member's own link, so that the member retransmits nothing that has not had time to arrive.
#pragma once

#include "core/protocol.hpp"
#include "core/time.hpp"

namespace conclave {

class SendQueue {
 public:
  /// A backlog of up to `tolerated` is ignored. kLongestDuration turns pacing off.
  explicit SendQueue(Duration tolerated) : tolerated_(tolerated) {}

  bool congested(const View& view) const { return view.backlog() > tolerated_; }

  /// Call at the start of each step. A backlog is remembered for `memory` after it has drained.
  void observe(const View& view, Duration memory) {
    if (view.now > remembered_until_) recent_ = {};
    if (!congested(view) || view.backlog() < recent_) return;
    recent_ = view.backlog();
    remembered_until_ = view.now + recent_ + memory;
  }
  /// The longest time that a recent message has waited in the queue.
  Duration recent_delay() const { return recent_; }

 private:
  Duration tolerated_;
  Duration recent_{};
  Time remembered_until_;
};

}  // namespace conclave
