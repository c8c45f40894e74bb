// When an auctioneer can call for bids, and how long it lets the bidding and the work take. It sends nothing and sets
// no timer.
//
// A task with `due` is offered until its last call, because later calls could only delay the tasks that can still be
// done. A plain call leaves time for the full timers of the bidding and the award, and for the winner's promise with
// its `slack` and `margin`. If that is too much, the call is rushed: it leaves only the estimated time of the messages
// and of the computation, and its contract ends at `due`. Those estimates can be wrong, so rushed tasks wait behind the
// others and get only the bidders that would otherwise idle.
#pragma once

#include <cstdint>
#include <memory>

#include "protocols/auction/auction_options.hpp"
#include "protocols/auction/selling/session.hpp"
#include "protocols/auction/timing/task_limits.hpp"
#include "protocols/auction/timing/timers.hpp"

namespace conclave {

class ShortestPromise;

/// Owns the estimates of the bidders' speed and of the time that their answers take. For every task,
/// last_plain_call() <= last_call(), and no bid window is longer than longest_bidding().
class CallTimes {
 public:
  /// The options, the mechanism and the limits must outlive this object.
  CallTimes(const AuctioneerOptions& options, const Mechanism& mechanism, const TaskLimits& limits,
            const Deployment& deployment);
  ~CallTimes();

  // Measurements.

  /// A bidder has declared its speed, in operations per second.
  void note_speed(AgentId bidder, Millionths declared);
  /// Learns how long answers take from an auction whose bidding has just ended. It has called `asked` bidders,
  /// including those that it excludes.
  void measure_answers(Time now, const Session& session, std::uint32_t asked);

  // Bidding.

  /// The time from a call to its deadline, unless the auction is short of time.
  Duration longest_bidding() const { return longest_bidding_; }
  /// The time that bidding for one task usually takes.
  Duration usual_bidding() const;
  /// The `thinking` of the slowest bidder.
  Duration thinking() const { return thinking_; }
  /// The time from the call of a new auction to its deadline.
  Duration bid_window(const Session& session, bool is_short_of_time) const;

  // Tasks with `due`.

  Time last_plain_call(const AuctionTask& task, Time due) const;
  Time last_call(const AuctionTask& task, Time due) const;
  /// The last plain call if it lies ahead, and otherwise the last call.
  Time next_forced_call(Time now, const AuctionTask& task, Time due) const;
  /// The time that a plain call leaves for the winner's promise.
  Duration plain_limit(Time now, const AuctionTask& task, Time due) const;
  /// The `within` of a rushed call, or 0 if the task can have none at this time.
  Duration rushed_limit(Time now, const AuctionTask& task, Time due) const;
  /// The longest random delay of a call while other auctioneers may hold the bidders.
  Duration longest_backoff(const AuctionTask& task) const;
  /// A lower bound of every bidder's promise for the task.
  Duration shortest_promise(const AuctionTask& task) const;
  /// The longest computation that a promise can stand for, without `slack` and `margin`.
  Duration computing_time(Duration promise) const;
  /// When the input must have arrived for a bidder that makes this promise.
  Time input_needed_by(Time due, Duration promise) const;

 private:
  /// A bid window that suffices for the bidders that answer at all.
  struct MeasuredWindow {
    Duration length{};
    Time valid_until{};
  };

  Duration least_bidding() const;
  Duration bidding_allowed(Time now, const AuctionTask& task, Time due) const;
  /// The time from the award of a rushed call to the start of the work.
  Duration rushed_handover(const AuctionTask& task) const;
  /// The shortest bid window of a rushed call.
  Duration rushed_bidding() const;
  /// Requires that the last call has not passed.
  Duration rushed_window(Time now, const AuctionTask& task, Time due) const;

  const AuctioneerOptions& options_;
  const Mechanism& mechanism_;
  const TaskLimits& limits_;
  const Duration longest_bidding_;
  const Duration thinking_;
  const SaleTimes sale_times_;
  const std::unique_ptr<ShortestPromise> shortest_promise_;
  /// It is measured only if the auctioneer has no adaptive window.
  MeasuredWindow measured_window_;
  /// The time by which the latest answers to a call exceeded `sale_times_`.
  Duration extra_round_trip_{};
};

}  // namespace conclave
