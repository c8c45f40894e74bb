// The tasks of an auctioneer whose call has a time of its own, and the timers of those calls.
//
// A task is listed if it has `due` or `earliest`, if it must queue behind others, or once an auction has ended without
// it being done. It stays listed during its auctions, until it is closed. A task that is sold at its first call, at
// once, is never listed.
//
// A task passes through the auctioneer's parts as follows:
//
//   request --> CallSchedule --> CallQueue ---> auction ---> contract ---> closed
//                    ^           if older          |            |
//                    |           tasks wait        | no award   | no bidder is left
//                    |                             v            |
//                    '--------------------- AuctionRetries <----'
//                          another call            |
//                                                  v
//                                                failed
//
// None of the parts sends a message or refers to the auctioneer. Each reads only those before it in this order:
// CallTimes, AuctionSessions, CallSchedule, CallQueue, AuctionRetries. CallQueue changes CallSchedule, and
// AuctionRetries changes both and TaskLimits. Auctioneer::forget_task() removes a closed task from all parts.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "core/outbox.hpp"
#include "protocols/auction/detail/auction_sessions.hpp"
#include "protocols/auction/detail/call_times.hpp"

namespace conclave {

struct ScheduledTask {
  AuctionTask task;
  std::optional<Time> due{};
  /// The time of the next call. It has no meaning while the task is in an auction.
  Time call_at{};
  /// The number of auctions that have offered the task.
  std::uint32_t calls = 0;
  /// The bidders that its next auctions leave out.
  std::set<AgentId> excluded{};
  /// True if an idle bidder could finish the task, but only without `slack`.
  bool needs_rush = false;
};

/// Only this class sets and cancels the timers of calls, whose `id` is the number of the task. Unless it says
/// otherwise, a function requires that its task is listed.
class CallSchedule {
 public:
  /// `timer` is the name of the timers. The times and the sessions must outlive this object.
  CallSchedule(std::uint32_t timer, std::uint32_t lot, const CallTimes& times, const AuctionSessions& sessions)
      : timer_(timer), lot_(lot), times_(times), sessions_(sessions) {}

  bool contains(std::uint64_t task) const { return tasks_.contains(task); }
  const ScheduledTask& at(std::uint64_t task) const { return tasks_.at(task); }
  /// True if a call at this time would be rushed.
  bool is_rushed(Time now, std::uint64_t task) const;

  /// Lists a new task. It gets a timer only if `earliest` is positive; otherwise the caller calls or queues it.
  void add(Time now, const AuctionTask& task, std::optional<Time> due, Duration earliest, Outbox& out);
  /// Lists a task that is in an auction, unless it is listed. That auction then counts as its first call.
  void keep(const AuctionTask& task);
  /// The task need not be listed. Its timer stays.
  void forget(std::uint64_t task) { tasks_.erase(task); }

  // Timers.

  /// Schedules the next call for `latest`, or earlier if the task's `due` forces that.
  void schedule_call(Time now, std::uint64_t task, Time latest, Outbox& out);
  /// Schedules the next call after this delay, unless it is scheduled earlier.
  void advance_call(Time now, std::uint64_t task, Duration delay, Outbox& out);
  /// The task need not be listed.
  void cancel_call(std::uint64_t task, Outbox& out) const { out.cancel_timer(timer_of(task)); }
  /// Restores the timers after an outage. A call whose time has passed is made now.
  void set_timers_again(Time now, Outbox& out) const;

  // Calls.

  /// Returns this task and the adjacent ones of its request that can share its call, and cancels their timers.
  std::vector<AuctionTask> gather_lot(std::uint64_t task, const std::function<bool(std::uint64_t)>& is_queued,
                                      Outbox& out) const;
  /// Counts a call, and limits the task's `within` to the time that is left until it is due.
  void begin_call(Time now, AuctionTask& task);
  /// Gives a new auction the deadlines of its listed tasks, and the bidders that the first one excludes.
  void prepare(Time now, Session& session) const;

  /// All further calls of the task are rushed. Requires that it has `due`.
  void rush(std::uint64_t task);
  /// Returns the number of bidders that are excluded now.
  std::size_t exclude(std::uint64_t task, const std::set<AgentId>& bidders);
  void readmit_bidders(std::uint64_t task) { tasks_.at(task).excluded.clear(); }

 private:
  TimerKey timer_of(std::uint64_t task) const { return {.name = timer_, .id = task}; }

  const std::uint32_t timer_;
  /// The number of tasks in a request.
  const std::uint32_t lot_;
  const CallTimes& times_;
  const AuctionSessions& sessions_;
  std::map<std::uint64_t, ScheduledTask> tasks_;
};

}  // namespace conclave
