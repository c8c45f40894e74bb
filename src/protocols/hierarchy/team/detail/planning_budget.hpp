// Bounds the provisional bookings with which a pass of dispatching finds out whether a slow worker should get a task.
// Such a worker always has room, so without a bound the manager would plan its whole queue after every result.
//
// Every pass earns a little credit. A pass pays for its bookings if it is deep, or if it has made them in vain. Without
// credit, a pass plans ahead only for a worker that is within reach.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "core/time.hpp"
#include "protocols/hierarchy/team/workforce.hpp"

namespace conclave {

class PlanningBudget {
 public:
  /// A pass is deep if it books more than this many tasks for each worker.
  static constexpr std::int64_t kRounds = 8;
  static constexpr std::int64_t kCreditMax = 20'000, kCreditPerPass = 4;

  bool has_credit() const { return credit_ > 0; }
  bool is_deep(std::size_t workers) const { return pass_.bookings > kRounds * static_cast<std::int64_t>(workers); }
  /// True if planning ahead can lead to a task for the worker `with_room`, while the next task waits for `best`. It
  /// cannot if that worker would finish long after the whole queue, as a recent pass has planned it.
  bool is_within_reach(const Workforce::Choice& with_room, const Workforce::Choice& best, Time now) const {
    if (with_room.worker == kNobody || (with_room.done - best.done) / kRounds > best.takes) return false;
    return Workforce::hardly_later(with_room, {.done = queue_ends_}, now);
  }

  /// The pass has booked a waiting task until `done`. It `seeks_work` if it now goes on to find a task for a worker
  /// with room, and no schedule has fixed the task's worker.
  void note_booking(Time done, bool seeks_work) {
    pass_.bookings++;
    pass_.in_vain += seeks_work ? 1 : 0;
    pass_.ends = std::max(pass_.ends, done);
  }
  /// The pass has assigned a task, so its bookings so far were of use.
  void note_assignment() { pass_.in_vain = 0; }
  void end_pass(std::size_t workers) {
    std::int64_t cost = 0;
    if (has_credit()) {
      cost = is_deep(workers) ? pass_.bookings : pass_.in_vain;
      queue_ends_ = pass_.in_vain > 0 ? pass_.ends : kFarFuture;
    }
    credit_ = std::min(kCreditMax, credit_ + kCreditPerPass - cost);
    pass_ = {};
  }

 private:
  struct Pass {
    std::int64_t bookings = 0;
    /// The bookings that have sought work since the pass last assigned a task.
    std::int64_t in_vain = 0;
    Time ends{};
  };

  Pass pass_;
  std::int64_t credit_ = kCreditMax;
  /// When the waiting tasks end, according to the latest pass with credit, if that pass planned them in vain.
  Time queue_ends_ = kFarFuture;
};

}  // namespace conclave
