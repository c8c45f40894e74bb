// The queue of an auctioneer's tasks that wait for busy bidders, and the choice of the next ones to call.
//
// The order is by priority, then by arrival. Rushed tasks (detail/call_times.hpp) follow the others of their priority,
// the newest lot first, because an overload would otherwise serve only tasks that have no time to spare.
//
// Tasks are called in turns. A turn calls the first tasks of the queue, and ends when their auctions have released the
// bidders. Its results decide the next turn:
//
//   a task was awarded, or a contract has ended    the first tasks, at once
//   idle bidders did not take the task             the first tasks that these bidders have not seen, at once
//   all bidders were busy                          the first task, later
//
// A turn has twice as many calls as the previous one if all of those found bidders to spare, and otherwise as many as
// were awarded. Calling one task at a time would keep the exact order, but limit a backlog to one task per bid window.
//
// Bidders do not announce that they have room, because the contract net has no such message. About one call per task
// therefore finds only busy bidders. Without a common queue, tasks would call on their own timers. They would then be
// served in random order, and cost calls in proportion to their number. Different auctioneers share no order.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <vector>

#include "core/ids.hpp"

namespace conclave {

class WaitingTasks {
 public:
  /// The result of an auction, when it releases its bidders.
  struct CallResult {
    bool awarded = false;
    bool spare = false;        ///< A further call might have found a bidder too.
    bool outdated = false;     ///< The auctioneer itself has held or released capacity during the call.
    bool only_own = false;     ///< All busy bidders work on contracts of this auctioneer.
    std::set<AgentId> idle{};  ///< These bidders answered, were not busy and got no contract.
  };
  enum class Delay : std::uint8_t { none, backoff, poll };
  struct Next {
    std::uint64_t task = 0;
    Delay delay = Delay::none;
  };

  struct Rank {
    std::uint32_t priority;
    bool rushed;
    std::uint64_t lot;
    std::uint64_t task;
    bool operator<(const Rank& other) const {
      if (priority != other.priority) return priority > other.priority;
      if (rushed != other.rushed) return other.rushed;
      return rushed && lot != other.lot ? lot > other.lot : task < other.task;
    }
  };

  /// True while a new task must queue: older ones wait, or are being called.
  bool in_use() const { return !tasks_.empty() || in_turn_; }
  bool contains(std::uint64_t task) const { return ranks_.contains(task); }
  std::size_t size() const { return tasks_.size(); }

  /// `unsuitable` are the idle bidders that did not take the task. `last_auction` is the latest that was opened.
  void add(Rank rank, std::set<AgentId> unsuitable, std::uint64_t last_auction);
  void remove(std::uint64_t task);

  /// True if none of these auctions, which still hold their bidders, belongs to the current turn.
  bool turn_is_over(const std::set<std::uint64_t>& reserving) const;
  /// Begins a turn with this task. Returns the other tasks to call, in order. Call end_calls() after opening them.
  std::vector<std::uint64_t> begin_turn(std::uint64_t first);
  void end_calls(std::uint64_t last_auction) { last_auction_ = last_auction; }
  void note(const CallResult& result);
  void note_free_capacity() { results_.freed = true; }
  /// Returns the first call of the next turn, whose task is 0 if none waits. Requires turn_is_over().
  Next next();

 private:
  /// The results of the auctions since the current turn began.
  struct Results {
    std::size_t calls = 0;
    std::size_t awards = 0;
    std::size_t with_spare = 0;
    bool freed = false;
    bool outdated = false;
    bool all_busy = false;
    bool only_own = false;
    std::set<AgentId> idle{};
  };

  /// Returns the first tasks that a bidder may take now, according to the results of the turn.
  std::vector<std::uint64_t> promising(std::size_t count) const;

  /// The waiting tasks in their order, each with the idle bidders that did not take it.
  std::map<Rank, std::set<AgentId>> tasks_;
  /// The key of each waiting task in `tasks_`, by the task's number.
  std::map<std::uint64_t, Rank> ranks_;
  Results results_;
  bool in_turn_ = false;
  /// The number of the last auction that belongs to the current turn.
  std::uint64_t last_auction_ = 0;
};

}  // namespace conclave
