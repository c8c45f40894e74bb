// One kind of work in the run's ledger. Its source lists the units, and every count, rate and percentile follows here.
//
//   offered ------------> started ------------> completed or failed
//              wait                  service
//           <-------------- latency ---------->
//
// Sources list their units at the end of the run, from the records that they keep anyway. So the ledger stores nothing,
// and a unit can be classified by what happened later.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "core/outcome.hpp"
#include "core/percentile.hpp"
#include "observe/fault_timeline.hpp"

namespace conclave {

enum class WorkState : std::uint8_t { open, completed, failed };

struct WorkUnit {
  AgentId owner = kNobody;   ///< to whom it was offered; kNobody if it does not depend on one agent
  std::uint64_t number = 0;  ///< among those of the owner
  std::uint64_t part = 0;    ///< tells units with one number apart, such as the tasks of a job
  AgentId peer = kNobody;    ///< its receiver or worker
  Time offered{};
  Time started = kNever;
  Time ended = kNever;
  WorkState state = WorkState::open;
  bool taken_up = true;     ///< false if the offer has not reached its owner while that was up
  std::uint64_t count = 1;  ///< more only for units that were offered together and never started

  void end(Time at, bool completed) {
    ended = at;
    state = completed ? WorkState::completed : WorkState::failed;
  }
};

enum class WorkRole : std::uint8_t {
  workload,   ///< counted in `work`; the run warns if some is unfinished
  tracked,    ///< counted in `work` without a warning
  auxiliary,  ///< steps of other work, which may fail in a sound run; only in time series and tables
};

struct WorkKind {
  std::string name;        ///< in the plural, and a key in the results
  std::string definition;  ///< one sentence for the results: what a unit is, and when it ends
  WorkRole role = WorkRole::workload;
  std::string alias{};  ///< a second key in `over_time`
};

enum class WorkSpan : std::uint8_t { latency, wait, service };

class WorkAccount {
 public:
  using Visit = std::function<void(const WorkUnit&)>;
  /// Visits each unit that was offered before the end of the run.
  using Source = std::function<void(Time end, const Visit& visit)>;

  /// Borrows the timeline.
  WorkAccount(WorkKind kind, const FaultTimeline& faults, Source source)
      : kind_(std::move(kind)), faults_(&faults), source_(std::move(source)) {}
  /// A source refers to the object that holds its account, so neither may be copied.
  WorkAccount(const WorkAccount&) = delete;
  WorkAccount& operator=(const WorkAccount&) = delete;

  const WorkKind& kind() const { return kind_; }
  /// The source's units. An open one is reported as failed if its owner has lost it.
  void each(Time end, const Visit& visit) const;
  WorkCount count(Time end) const;
  /// Of the completed units that were offered at or after `after`.
  DurationSummary summary(WorkSpan span, Time end, Time after = kStartOfRun) const;
  DurationSummary latency(Time end) const { return summary(WorkSpan::latency, end); }
  /// The period that rates refer to. It begins with the first offer, but not before `after`. If a unit is open, it
  /// lasts until `end`. Otherwise it lasts until the last unit has ended and the next offer would have been due.
  TimeWindow period(Time end, Time after = kStartOfRun) const;

 private:
  WorkKind kind_;
  const FaultTimeline* faults_;
  Source source_;
};

/// When the owner of an unfinished unit lost it; nothing if it has not. An owner loses all its units when it goes down
/// and then restarts without state or is still down at the end. Any crash or outage loses those that it has not taken
/// up.
std::optional<Time> lost_by_owner(const WorkUnit& unit, const FaultTimeline& faults, Time end);

}  // namespace conclave
