// One manager's choice of workers in a TreeSimulation. Like Team, it uses the estimates of BranchRoutes, and gives each
// branch a window of tasks. Branches are named by their head's index in the organisation.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <tuple>
#include <vector>

#include "core/time.hpp"
#include "protocols/hierarchy/messages.hpp"
#include "protocols/hierarchy/team/detail/worker_loads.hpp"
#include "protocols/hierarchy/team/workforce.hpp"

namespace conclave {

/// A ready task, as its order describes it.
struct SimulatedOrder {
  std::uint32_t task = 0;
  Duration urgency{};
  /// The `details` of this work are never null.
  Workforce::Work work{};
  /// The planned worker, or the author of the previous attempt.
  AgentId only = kNobody;
  /// How often a team leader has lent the task.
  std::uint32_t loans = 0;
};

class SimulatedManager {
 public:
  /// When the manager expects a task to arrive in a branch.
  struct Arrivals {
    std::function<Time(std::uint32_t branch)> in;
    /// Only the branches of `near` can be reached before this time.
    Time elsewhere;
    /// The branches that have some of the task's inputs.
    std::vector<std::uint32_t> near{};
    /// See BranchRoutes::refill_period(). Without it, waiting for room costs no time.
    std::function<Duration(const Workforce::Choice& choice, std::uint32_t window)> refill_period{};
  };
  struct Callbacks {
    std::function<Arrivals(std::uint32_t task)> arrivals;
    /// Sends the order. It must not call the manager.
    std::function<void(std::uint32_t task, const Workforce::Choice& choice)> give;
  };

  /// A `window` of 0 sets no limit.
  void set_window(std::uint32_t window) { window_ = window; }
  void add_worker(std::uint32_t branch, const OrgNode& worker, Time free);

  bool can_assign(const Workforce::Work& work) const { return workforce_.anybody_can(work); }
  /// Borrows the order until its result.
  void enqueue(const SimulatedOrder& order);
  /// Gives out the waiting tasks whose best worker has room.
  void dispatch(Time now, const Callbacks& callbacks);
  /// Requires a choice that dispatch() has made for this order.
  void note_result(Time now, const SimulatedOrder& order, const Workforce::Choice& choice);

  std::size_t waiting() const { return waiting_count_; }
  std::int64_t idle_cores() const { return all_.cores - all_.given; }
  /// Removes the less urgent half of the waiting tasks that the borrower can do, or more for its idle cores.
  std::vector<std::uint32_t> lend_to(const SimulatedManager& borrower);
  bool can_lend_to(const SimulatedManager& borrower) const;

 private:
  using Rank = std::tuple<std::uint32_t, Duration, std::uint32_t>;
  using Queue = std::map<Rank, const SimulatedOrder*>;
  struct Room {
    std::int64_t cores = 0;
    std::int64_t given = 0;
  };
  struct Branch {
    Room all{};
    /// The room for each kind of task.
    std::map<std::uint32_t, Room> roles{};
    std::uint32_t workers = 0;
  };
  /// The progress of one dispatch() through the queue of one kind.
  struct Cursor {
    Queue* queue;
    Queue::iterator next;
    std::size_t passed = 0;
  };

  Room room_in(std::uint32_t branch, const Workforce::Work& work) const;
  bool has_room(const Room& room) const { return window_ == 0 || room.given < room.cores * window_; }
  bool anybody_has_room(const Workforce::Work& work) const;
  bool may_borrow(const SimulatedOrder& order) const;
  Workforce::Choice soonest(Time now, Workforce::Work work, const Arrivals& arrivals, bool needs_room);
  Workforce::Choice or_idle(const Workforce::Work& work, const Arrivals& arrivals, const Workforce::Choice& best) const;
  Workforce::Choice choose(Time now, const SimulatedOrder& order, const Arrivals& arrivals);
  void count(const Workforce::Work& work, std::uint32_t branch, std::int64_t sign);
  void note_given(const SimulatedOrder& order, const Workforce::Choice& choice);

  std::uint32_t window_ = 0;
  Workforce workforce_;
  std::map<std::uint32_t, Branch> branches_;
  /// The sums over all branches.
  Room all_;
  std::map<std::uint32_t, Room> roles_;
  WorkerLoads loads_;
  /// The queue of each kind of task.
  std::map<std::uint32_t, Queue> waiting_;
  std::size_t waiting_count_ = 0;
};

}  // namespace conclave
