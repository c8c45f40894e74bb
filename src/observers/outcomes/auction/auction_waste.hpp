// The effort of auctions that completed no task, and the makespan against its lower bound. Keeps only open tasks.
//
// For the lower bounds, a bidder has the highest speed that it has declared or shown, and as many cores as it has used
// at once.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "core/event.hpp"
#include "core/roster.hpp"
#include "core/summary_figures.hpp"
#include "observers/ledgers/auction/task_work.hpp"
#include "observers/outcomes/task_executions.hpp"
#include "observers/outcomes/values.hpp"
#include "words/auction/events.hpp"

namespace conclave {

class AuctionWaste {
 public:
  /// Borrows all three. Its owner gives each event to the work and to the executions first.
  AuctionWaste(const Roster& roster, const AuctionTaskWork& work, const TaskExecutions& executions)
      : roster_(&roster), work_(&work), executions_(&executions) {}

  static bool reads_record(const RecordType& kind);
  /// Requires an emitted event.
  void observe(const Event& event);

  struct Unpaid {
    std::uint64_t executions = 0;
    Duration time{};
    std::uint64_t phantoms = 0;        ///< The finished ones among them whose task is done or has failed.
    std::uint64_t repeated = 0;        ///< The executions of a task after its first.
    std::uint64_t finished_twice = 0;  ///< The tasks that were finished more than once.
  };
  /// Leaves out the latest execution of an open task, unless its auctioneer has lost the task.
  Unpaid unpaid(Time end) const;
  OrderedJson value(Time end) const;
  void add_figures(SummaryFigures& figures, Time end) const;

 private:
  struct Execution {
    AgentId bidder = kNobody;
    Time begun;
    Time ended = kNever;
  };
  struct Task {
    Time called;
    std::uint64_t operations = 0;
    AgentId latest_winner = kNobody;
    std::vector<Execution> executions{};
  };
  /// A bidder's machine, which is at least as large as the bidder has declared or shown.
  struct Machine {
    double speed = 0;  ///< operations per second of one computation
    std::uint32_t cores = 1;
    std::uint32_t running = 0;
    Time running_since{};
    bool has_held = false;

    /// A bidder may begin a task before it reports the end of the last one. So only an overlap that lasts counts.
    void set_running(std::uint32_t tasks, Time now) {
      if (now > running_since) cores = std::max(cores, running);
      running = tasks;
      running_since = now;
    }
  };

  Task* find(AgentId auctioneer, std::uint64_t task);
  void on_begun(const Event& event, const TaskBegun& begun);
  void on_left(const Event& event, const TaskLeft& left);
  void on_closed(const Event& event, const TaskClosed& closed);
  void end_execution(Execution& execution, Time now);
  Duration work_bound() const;
  Duration lower_bound() const;

  const Roster* roster_;
  const AuctionTaskWork* work_;
  const TaskExecutions* executions_;
  std::map<std::pair<AgentId, std::uint64_t>, Task> tasks_;  ///< The key is the auctioneer and the task's number.
  std::map<AgentId, Machine> machines_;
  std::uint64_t accusations_ = 0;
  std::uint64_t repeated_calls_ = 0;
  std::uint64_t fallback_awards_ = 0;
  double fastest_ = 0;  ///< The highest speed of all machines.

  // These members cover the tasks that were computed and done.
  Time first_call_ = kNever;
  Time last_done_;
  double operations_ = 0;
  bool subcontracted_ = false;  ///< True if the protocol inside a layer has decided when one of them was called.
  /// The call and the operations of each task that no other exceeds in both. The calls ascend and the operations
  /// descend.
  std::map<Time, std::uint64_t> critical_;
};

}  // namespace conclave
