// Tasks that wait for busy bidders, in every mechanism. A bidder is busy if it declines a call or an award for lack of
// room, or wins another task of the lot.
//
// A task with `due` or `busy_wait` waits for any busy bidder until that time is over. Other tasks wait only for bidders
// that another auction may have reserved, `busy_retries` times. All wait in one queue, which new tasks join without a
// call. waiting_tasks.hpp has its order, and the turns in which its tasks are called.
//
// Auctions and contracts of other auctioneers are not visible, so there is randomised exponential backoff between calls
// that they may have blocked. If all busy bidders work for this auctioneer, the end of a contract calls the next task.
//
// An award that is declined as busy is a failed attempt only for a task that has neither `due` nor time left of its
// `busy_wait`. A task can overtake one that is called at the same time, or that no idle bidder can do.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <vector>

#include "core/protocol.hpp"
#include "protocols/auction/detail/auction_sessions.hpp"
#include "protocols/auction/detail/call_schedule.hpp"
#include "protocols/auction/detail/call_times.hpp"

namespace conclave {

class AdaptiveWindow;
class InputLink;
class WaitingTasks;

/// Decides whether a task waits, and when the waiting tasks are called. A queued task is listed in the schedule, and is
/// in no auction when it is called.
class CallQueue {
 public:
  /// The other parts of the auctioneer, which must outlive the queue. It changes only the schedule.
  struct Context {
    const AuctioneerOptions& options;
    const Mechanism& mechanism;
    /// The number of bidders in all groups that the auctioneer asks.
    std::uint32_t asked;
    const CallTimes& times;
    const AuctionSessions& sessions;
    const InputLink& input_link;
    /// Null unless the window adapts.
    const AdaptiveWindow* window;
    CallSchedule& schedule;
  };
  using OpenAuction = std::function<void(std::vector<AuctionTask>)>;

  explicit CallQueue(const Context& context);
  ~CallQueue();

  /// True while a new task must queue, because older ones wait or are being called.
  bool in_use() const;
  bool contains(std::uint64_t task) const;
  /// True if the task waits for any busy bidder, and not only for reserved ones.
  bool waits_for_workers(const TaskState& state) const;
  /// The number of the task's auctions after which it has waited for bidders.
  std::uint32_t busy_retries(std::uint64_t task) const;
  /// True if the auction should not wait out its bid window, because tasks would then miss their `due`.
  bool is_short_of_time(Time now, const Session& session) const;

  // Entering the queue.

  /// Queues new tasks behind older ones, and schedules their calls. Returns false if they are to be called now.
  /// Otherwise the caller must go on with schedule_turn_if_first().
  bool queue_behind_others(const View& view, const std::vector<AuctionTask>& tasks, Outbox& out);
  void schedule_turn_if_first(const View& view, std::uint64_t task, Outbox& out);
  /// Queues a task that its auction has not sold, if it may wait for bidders. Returns the latest time of its next call,
  /// which the caller must schedule.
  std::optional<Time> wait_for_bidders(const View& view, const Session& session, std::size_t at);
  /// Queues a listed task that must wait for another reason, and returns that time too. `unsuitable` are idle bidders
  /// that did not take it.
  Time enqueue(Time now, std::uint64_t task, std::set<AgentId> unsuitable = {});

  // Leaving the queue.

  /// Handles the timer of a queued task. It calls `open` for that task, and for the others of its turn.
  void call(std::uint64_t task, const OpenAuction& open, Outbox& out);
  /// Tells a new auction which busy bidders it skips, and whether bidders need room to bid. Requires that the schedule
  /// has prepared it.
  void prepare(Session& session);
  /// Removes the task without a call, if it is queued.
  void withdraw(const View& view, std::uint64_t task, Outbox& out);
  /// Drops the history of a closed task. Requires that it is not queued.
  void forget(std::uint64_t task);

  // News about the bidders. Both can schedule the next turn.

  /// The auction has released its bidders.
  void note_call_result(const View& view, const Session& ended, Outbox& out);
  /// A bidder may have room now.
  void note_free_capacity(const View& view, Outbox& out);

 private:
  /// The history of a task in the queue.
  struct Wait {
    /// When the task was first queued.
    Time since = kNever;
    std::uint32_t busy_retries = 0;
    /// The busy bidders that only its next auction leaves out.
    std::set<AgentId> skipped{};
  };

  bool bidders_were_reserved(const View& view, const Session& session) const;
  bool lacks_bidder(const Session& session, std::size_t at) const;
  Time end_of_wait(const AuctionTask& task, std::optional<Time> due, Time since) const;
  Duration longest_turn() const;
  Duration backoff_range() const;
  bool turn_is_over() const;
  std::vector<AuctionTask> take_from_queue(std::uint64_t first, Outbox& out);
  void schedule_turn(const View& view, bool jitter, Outbox& out);

  const Context context_;
  const std::unique_ptr<WaitingTasks> waiting_;
  /// The history of each task that has ever been queued and is not closed, by its number.
  std::map<std::uint64_t, Wait> waits_;
  /// The number of consecutive calls that reservations for other auctioneers may have blocked.
  std::uint32_t blocked_calls_ = 0;
  /// Counts note_free_capacity(). An auction compares it to learn whether a bidder became free during its call.
  std::uint64_t contracts_ended_ = 0;
};

}  // namespace conclave
