// Offering a task again, in an auction of its own, after an auction has ended without the task being done.
//
// Unless it waits for busy bidders, a task with `due` is offered every `call_again` while there is time. The bidders
// that have failed at it are left out, until a call without them finds no winner.
//
// Any other task is offered again only if a lost message or a failed or busy bidder can explain the failure, with
// exponential backoff, and within the same budget as the awards of one auction: `reawards` further attempts. Retries
// with the same delay run one after the other, because a bidder keeps room for each auction in which it bids.
//
// When that budget is used up, the task gets `recalls` further auctions. If the ranking still had bidders, the next
// auction starts at once and leaves out those that have failed. So it does, within the budget, if the next bidder of
// the ranking is distrusted.
//
// After a failed contract for a task with `due`, the next bid gets the award only if its own promise ends by then. If
// the transfer of the input has used up the promised time, the contract is cancelled at the due time, and the bidder is
// not blamed.
//
// With `invite`, a task that a sample of the bidders has not taken is offered to the next sample at once. That is no
// attempt, and the other rules apply to the last call of such a pass (selling/invitations.hpp).
//
// An attempt is an award, or an auction without an award.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>

#include "core/protocol.hpp"
#include "protocols/auction/detail/call_queue.hpp"
#include "protocols/auction/detail/call_schedule.hpp"
#include "protocols/auction/detail/call_times.hpp"
#include "protocols/auction/timing/task_limits.hpp"

namespace conclave {

class Invitations;

/// Decides whether and when a task is offered again, and owns each task's budget of attempts and recalls, which it
/// never exceeds. A function that takes a session concerns its task at the position `at`.
class AuctionRetries {
 public:
  /// The other parts of the auctioneer, which must outlive this one. It changes only the last four.
  struct Context {
    const AuctioneerOptions& options;
    const Mechanism& mechanism;
    /// The number of bidders in all groups that the auctioneer asks.
    std::uint32_t asked;
    const CallTimes& times;
    TaskLimits& limits;
    CallSchedule& schedule;
    CallQueue& queue;
    /// Null without `invite`.
    Invitations* invitations = nullptr;
  };
  struct NextCall {
    Time latest;
    /// True if every bidder that answered was busy, and the task would have failed if none had been silent.
    bool is_for_silent_bidders = false;
  };

  explicit AuctionRetries(const Context& context) : context_(context) {}

  /// True if the awards of this auction and of earlier ones leave room for another.
  bool has_awards_left(const Session& session, std::size_t at) const;
  /// True if the task has `due`, and no further call could find a bidder that is in time.
  bool cannot_meet_due(Time now, const Session& session, std::size_t at) const;

  /// Schedules another auction for a task that this one has not sold, or returns nothing if the task has failed.
  /// Requires that the task can still meet its `due`.
  std::optional<NextCall> schedule_retry(const View& view, const Session& session, std::size_t at, Outbox& out);
  /// Drops the budget of a closed task.
  void forget(std::uint64_t task) { failures_.erase(task); }

 private:
  /// The part of its budget that a task has used.
  struct Failures {
    /// The awards in its earlier auctions. An auction without an award counts as one.
    std::uint32_t attempts = 0;
    std::uint32_t recalls = 0;
  };

  // The reasons for another call, in the order in which they are tried. Each returns the latest time of that call.
  std::optional<Time> next_call_with_longer_limit(Time now, const Session& session, std::size_t at);
  std::optional<Time> wait_for_link(Time now, const Session& session, std::size_t at);
  std::optional<Time> next_call_without_slack(Time now, const Session& session, std::size_t at);
  std::optional<Time> next_call_with_other_sample(Time now, const Session& session, std::size_t at);
  std::optional<Time> next_call_with_all_bidders(Time now, const Session& session, std::size_t at);
  std::optional<Time> next_call_until_due(Time now, const Session& session, std::size_t at) const;
  std::optional<Time> next_call_after_failure(Time now, const Session& session, std::size_t at);

  void exclude_failed_bidders(const Session& session, std::size_t at);
  Time next_call_after_backoff(Time now, std::uint64_t task);
  bool another_call_may_help(const Session& session, std::size_t at) const;
  std::set<AgentId> too_slow_bidders(Time now, const Session& session, std::size_t at) const;
  Failures failures_of(std::uint64_t task) const;

  const Context context_;
  /// The tasks that have been offered again after a failure and are not closed, by their numbers.
  std::map<std::uint64_t, Failures> failures_;
  /// For each number of doublings of the delay, when the last retry with that delay will have released its bidders.
  std::map<std::uint32_t, Time> retries_free_at_;
};

}  // namespace conclave
