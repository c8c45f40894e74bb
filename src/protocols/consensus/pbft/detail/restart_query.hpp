// Decides whether a PBFT replica that has restarted must send another STATUS to its peers. The answers to one STATUS
// cover only some slots of one view, and do not say whether there are more. Under load, new slots show that. An idle
// group shows nothing, so the replica asks again if it comes to rest just where the answers can have been cut off.
//
// A STATUS or its answers can also be lost. So the replica repeats it if a peer has spoken of a slot that it still
// lacks, or if a further STATUS has brought nothing. A peer can lie, and has no answer for a replica that lacks
// nothing, so these repeats are limited.
//
// A replica that has lost its state also asks in each period in which it has made progress. Under load there is always
// progress, so this recovery is limited to the rounds that a full log takes.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

#include "core/assert.hpp"
#include "core/time.hpp"

namespace conclave {

/// Guarantees that a replica without progress asks at most once per period, and at most kRepeatsMost times.
class PbftRestartQuery {
 public:
  /// The progress of a replica.
  struct Position {
    std::uint64_t view = 0;
    std::uint64_t executed = 0;
  };
  /// The action that the replica must take after a step.
  enum class Action : std::uint8_t { none, set_timer, cancel_timer, ask_and_set_timer };

  struct Limits {
    std::uint64_t slots_per_answer = 1;  ///< The answers to a STATUS repeat at most this many slots.
    std::uint64_t window = 0;            ///< A peer's log has at most this many slots.
    Duration period{};                   ///< The answers begin to arrive within this time.
  };

  /// A new instance of a replica is recovering, unless it turns out to have its state.
  PbftRestartQuery(const Limits& limits, bool is_new_instance)
      : recovering_(is_new_instance),
        // The view and the checkpoint take one round each.
        recovery_rounds_left_(2 + limits.window / limits.slots_per_answer),
        slots_per_answer_(limits.slots_per_answer),
        period_(limits.period) {}

  /// True while a replica without state still learns of further slots. As the primary it must not propose, because it
  /// may have used the next slot already.
  bool recovering() const { return recovering_; }
  /// The replica has nothing to learn again: it has read its disk, or it starts together with the others.
  void end_recovery() { recovering_ = false; }
  /// The resend timer has expired. Returns true if the recovery continues with another STATUS.
  bool on_resend(bool has_progressed) {
    recovering_ = recovering_ && has_progressed && recovery_rounds_left_ > 0;
    if (recovering_) recovery_rounds_left_--;
    return recovering_;
  }

  /// True from a restart until the replica has caught up.
  bool open() const { return query_.has_value(); }
  /// The replica has restarted, and has lost its timers.
  void on_restart() { query_ = Query{}; }
  /// The replica sends a STATUS, for any reason.
  void on_status(Time now, Position position) {
    if (!query_) return;
    query_->asked = position;
    query_->idle_since = now;
  }
  /// The replica has received the state after this slot.
  void on_state(std::uint64_t sequence) {
    if (query_) query_->transferred = sequence;
  }
  /// The timer has expired, so no new slot has come, and the replica asks. From now on, a full answer needs no wait.
  void on_timer() {
    if (!query_) return;
    query_->timer_runs = false;
    query_->group_is_idle = true;
    query_->repeats++;
  }

  /// Requires open(). A replica is `idle` if it knows of nothing left to do. `heard` is the highest slot of which
  /// any peer has spoken lately.
  Action after_step(Time now, Position position, std::uint64_t heard, bool idle) {
    CONCLAVE_ASSERT(open());
    Query& query = *query_;

    const bool was_silent = query.idle_since && now - *query.idle_since >= period_;
    query.idle_since = idle ? std::optional(query.idle_since.value_or(now)) : std::nullopt;
    query.heard = std::max(query.heard, heard);
    if (position.executed > query.asked.executed && position.executed >= query.heard) query.repeats = 0;

    const bool lost = idle && answers_may_be_lost(query, position);
    // After a silence, or beyond the reach of the answers, its progress comes from new slots.
    const bool out_of_reach = idle && !lost && position.executed > query.reach_from() + slots_per_answer_;
    if (!query.timer_runs && (was_silent || out_of_reach)) {
      query_.reset();
      return Action::none;
    }

    const bool cut_off = idle && may_be_cut_off(query, position);
    const bool timer_ran = std::exchange(query.timer_runs, cut_off || lost);
    if (cut_off && query.group_is_idle) return Action::ask_and_set_timer;
    if (query.timer_runs == timer_ran) return Action::none;
    return query.timer_runs ? Action::set_timer : Action::cancel_timer;
  }

 private:
  /// The limit on repeats for a slot of which a peer has spoken.
  static constexpr std::uint32_t kRepeatsMost = 8;
  /// The limit on repeats without any sign of a missing slot.
  static constexpr std::uint32_t kRepeatsInSilenceMost = 2;

  struct Query {
    /// The position in the latest STATUS.
    Position asked;
    std::optional<Time> idle_since;
    bool timer_runs = false;
    bool group_is_idle = false;
    /// The checkpoint whose state the replica has received last, or 0.
    std::uint64_t transferred = 0;
    /// The highest slot of which any peer has spoken.
    std::uint64_t heard = 0;
    /// The expiries of the timer since the replica last advanced to `heard` or beyond.
    std::uint32_t repeats = 0;

    /// The slot after which the answers repeat slots.
    std::uint64_t reach_from() const { return std::max(asked.executed, transferred); }
  };

  /// The answers end with the NEW-VIEW, with the state of a checkpoint, or with the last slot that they can hold.
  bool may_be_cut_off(const Query& query, Position position) const {
    if (position.executed == query.asked.executed) return position.view > query.asked.view;
    return position.executed == query.transferred || position.executed == query.reach_from() + slots_per_answer_;
  }

  /// Silence after the first STATUS does not count, because it is the usual outcome for a replica that missed nothing.
  static bool answers_may_be_lost(const Query& query, Position position) {
    if (query.heard > position.executed) return query.repeats < kRepeatsMost;
    return query.group_is_idle && position.executed == query.asked.executed && query.repeats < kRepeatsInSilenceMost;
  }

  bool recovering_;
  std::uint64_t recovery_rounds_left_;
  std::uint64_t slots_per_answer_;
  Duration period_;
  std::optional<Query> query_;
};

}  // namespace conclave
