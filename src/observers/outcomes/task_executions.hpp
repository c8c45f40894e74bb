// The executions of tasks by the members of a hierarchy, by bidders and by the agents of CBBA: one record each, from
// which busy time, idle time, load and waste derive. The events say when an execution began and ended. The engine says
// for how long it has computed.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "core/options/time_window.hpp"
#include "core/results/result_detail.hpp"
#include "observers/ledgers/work_account.hpp"
#include "observers/outcomes/values.hpp"

namespace conclave {

class TaskExecutions {
 public:
  /// The source of the executions: a hierarchy's jobs, auctioned contracts, or CBBA's bundles.
  enum class Of : std::uint8_t { jobs, contracts, bundles };
  using Task = std::pair<std::uint64_t, std::uint64_t>;  ///< The job or the auctioneer, and its task.

  /// Borrows the roster and the timeline.
  TaskExecutions(Of source, const Roster& roster, const FaultTimeline& faults);

  bool reads_record(const RecordType& kind) const;
  void observe(const Event& event);
  /// These two take the calls of a ComputationReader.
  void annotated(Time at, const Record& note);
  void computed(Time at, const Record& note, Duration core_time);
  /// Takes the call of a ComputationBorrower.
  void borrow_usage(const TaskExecutions& totals) { lender_ = &totals; }

  /// The executions by honest members, as an auxiliary kind of work.
  const WorkAccount& account() const { return account_; }

  /// Busy times are summed over cores.
  struct Totals {
    std::map<AgentId, Duration> busy;
    std::map<AgentId, Duration> occupied;  ///< The time with tasks in the measurement period, without pauses.
    std::map<AgentId, std::vector<TimeWindow>> periods;                ///< The periods of all tasks.
    std::map<std::uint64_t, std::map<AgentId, Duration>> busy_by_job;  ///< Only the time until the job's end counts.
    Duration wasted{};  ///< The busy time of ended executions other than the first to finish each task.
    Duration dropped{}, recalled{}, crashed{};  ///< These are parts of `wasted`.
    std::uint64_t aborts = 0;  ///< The executions without a result that outlasted the stop of their job.
    Duration aborted{};        ///< Their part of `wasted`.
  };
  Totals totals(const RunEnd& end) const;
  /// The time in the measurement period that one of `periods` covers, while the member was neither down nor paused.
  Duration time_up(AgentId member, std::vector<TimeWindow> periods, const RunEnd& end) const;

  struct Attempt {
    AgentId member;
    bool finished;
    Duration busy;
  };
  /// The executions of each task, in the order of their starts.
  std::map<Task, std::vector<Attempt>> by_task(Time end) const;
  /// Adds `busy_ns` and the first executions to an outcome.
  void add_to(OrderedJson& out, const ResultDetail& detail, Time end) const;

  std::size_t size() const { return executions_.size(); }
  /// The records of the first `count` executions.
  OrderedJson records(std::size_t count, Time end) const;

 private:
  /// A manager has withdrawn a `dropped` execution after another one finished, and a `recalled` one before.
  enum class End : std::uint8_t { running, finished, dropped, recalled, crashed };

  struct Execution {
    RecordPtr started;
    AgentId member;
    Task task;
    std::vector<TimeWindow> periods;  ///< A preemption ends a period.
    Time ended = kNever;
    End end = End::running;
    bool first_result = false;
  };
  struct Usage {
    RecordPtr started;  ///< It keeps the record alive whose address is the key.
    std::uint32_t cores = 1;
    std::optional<Duration> core_time{};  ///< It is empty if the execution does not compute on its host.
    Time computed_until{};
    Time withdrawn = kNever;
  };
  /// An execution with its usage.
  struct Measured {
    Execution execution;
    std::uint32_t cores;
    Duration busy;
  };

  /// True if the event is the start of one of its executions.
  bool is_own_start(const Record& event) const;
  void on_task_event(const Event& event);
  void on_contract_event(const Event& event);
  void begin(const Event& event, const Task& task);
  void finish(const Event& event, const Task& task);
  Execution* running(AgentId member, const Task& task);
  static void stop(Execution& execution, Time at, End end);
  Measured measure(Execution execution, Time end) const;
  void list_units(const WorkAccount::Visit& visit) const;

  const Of source_;
  const Roster& roster_;
  const FaultTimeline& faults_;
  std::deque<Execution> executions_;
  std::map<AgentId, std::map<Task, std::size_t>> running_;  ///< The values are positions in `executions_`.
  std::map<Task, Time> finished_;
  std::map<std::uint64_t, Time> jobs_ended_;
  std::set<std::uint64_t> jobs_stopped_;
  std::map<const Record*, Usage> usage_;    ///< The key is the event of the start. The map is never iterated.
  const TaskExecutions* lender_ = nullptr;  ///< The instance that has the usage, if this one does not.
  WorkAccount account_;
};

}  // namespace conclave
