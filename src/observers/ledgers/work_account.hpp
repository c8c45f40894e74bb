// One kind of work in the run's ledger. Its source lists the units, and every count, rate and percentile follows here.
//
//   offered ------------> started ------------> completed or failed
//              wait                  service
//           <-------------- latency ---------->
//
// Sources list their units at the end of the run, from the records that they keep anyway. So the ledger stores nothing,
// and a unit can be classified by what happened later.
//
// Rates refer to the period that the workloads declare, because a period from the sampled units depends on them. One
// unit that never ends would stretch it to `stop_at`, and the first and last of n random arrivals would bias a rate by
// about 2/n. Later completions can extend the period, so that one rule covers a steady load, an overload and a batch.
// Counting only the completions inside the declared period would give a batch the rate 0. Dividing all completions by
// it would give an overloaded system the offered rate.
//
// All results read one list, so no job can be failed in one of them and done in another. A ledger that received each
// change as it happens would need a second record and a lookup for every open unit, and would have to take back its
// decisions, as when a message is given up and then received. Users' protocols have no outcome, so they mark their
// units with two events.
//
// Each figure is one more pass over the units, and percentiles take 8 bytes for each completed unit while they are
// computed. Histograms need constant memory, but their rounding makes a stop rule see equal values. Only the latencies
// of network messages and disk syncs are in histograms, because they are counted on the engine's hot path or can be far
// more numerous.
//
// A source lists the units of all agents. The account leaves out those of Byzantine agents, and owed() also the
// unfinished ones that withheld messages explain.
//
// An owner loses a unit in three ways. It was down before it took the unit up. Or it went down later, and restarted
// without its state or is still down at the end. Or it restarted from its disk, and had not started the unit or stores
// nothing; it keeps a message that a durable layer has accepted.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "core/faults/agent_excuses.hpp"
#include "core/outcome.hpp"
#include "core/statistics/percentile.hpp"
#include "observe/fault_timeline.hpp"

namespace conclave {

/// The last three end a unit on purpose, and are no failures (see WorkCount).
enum class WorkState : std::uint8_t { open, completed, failed, cancelled, expired, refused };

struct WorkUnit {
  AgentId owner = kNobody;   ///< The agent to which it was offered, or kNobody if it does not depend on one agent.
  std::uint64_t number = 0;  ///< Its number among the units of the owner.
  std::uint64_t part = 0;    ///< It tells units with one number apart, such as the tasks of a job.
  AgentId peer = kNobody;    ///< Its receiver or worker.
  Time offered{};
  Time started = kNever;
  Time ended = kNever;
  WorkState state = WorkState::open;
  bool taken_up = true;     ///< False if the offer has not reached its owner while that was up.
  std::uint64_t count = 1;  ///< It exceeds 1 only for units that were offered together and never started.
  bool deferred = false;    ///< It is the rest of a burst, whose latency and deadline count only once it is taken up.
  bool unfunded = false;    ///< A spent budget has prevented one of its steps.
  bool in_flight = false;   ///< It is open only because the system is running, so the results leave it out.
  EventPlace event{};       ///< The event that started it, if the source keeps that for verdicts.
  bool answered = false;    ///< It was refused for its content, which is a service and no shedding of load.
  /// Set by WorkAccount::owed() if the unit had stalled before a party began to withhold messages until the end. It
  /// shows no stop of service, because that party could not show its recovery with later work.
  bool stalled_before_excuse = false;
  /// The event that ended it, at which its critical path begins. Without it, a StageTracker must keep the ends.
  EventPlace end_event{};
  bool is_executing = false;     ///< It is open, and a live worker is executing it or a task of its job.
  Duration predicted_latency{};  ///< The latency that its system has first predicted, or 0.

  /// True if the system has done all that it owes for this unit.
  bool served() const { return state == WorkState::completed || answered; }
  /// Sets `event` to the owner's event with this number, at `started`.
  void started_in(std::uint64_t event_number) {
    event.time = started;
    event.agent = owner;
    event.number = event_number;
  }
  void end(Time at, bool completed) {
    ended = at;
    state = completed ? WorkState::completed : WorkState::failed;
  }
  /// Sets `end_event` to the agent's event with this number, at `ended`.
  void ended_in(AgentId emitter, std::uint64_t event_number) {
    end_event.time = ended;
    end_event.agent = emitter;
    end_event.number = event_number;
  }
};

enum class WorkRole : std::uint8_t {
  workload,   ///< The kind is counted in `work`, and the run warns if some is unfinished.
  tracked,    ///< It is counted in `work` without a warning.
  auxiliary,  ///< It is a step of other work that may fail in a sound run. Only time series and tables have it.
};

/// The agents of a unit whose Standing decides whether it is counted and owed.
enum class WorkParties : std::uint8_t { none, owner, owner_and_peer };

/// The units that the counts of an account leave out, by their reason.
struct LeftOutWork {
  std::uint64_t byzantine = 0;  ///< A party was Byzantine before the unit ended.
  std::uint64_t down = 0;       ///< See WorkKind::lost_in_downtime.
  std::uint64_t in_flight = 0;  ///< See WorkUnit::in_flight.

  /// The units that faults have removed.
  std::uint64_t not_counted() const { return byzantine + down; }
};

struct WorkKind {
  std::string name;        ///< The name is in the plural, and is a key in the results.
  std::string definition;  ///< One sentence for the results, which says what a unit is and when it ends.
  WorkRole role = WorkRole::workload;
  /// The period in which the scenario's workloads offer it (ledgers/served_work.hpp), if any declares one.
  std::optional<TimeWindow> declared{};
  /// If it is set, rates cover at least the time until its result, for a run that ends at its argument. The offers of a
  /// closed loop cannot show that time, because they pause whenever the service does.
  std::function<Time(Time end)> loops_run_until{};
  WorkParties parties = WorkParties::none;
  /// A unit does not count if a party is excused with this standing while the unit is open.
  Standing left_out_from = Standing::byzantine;
  /// If it is set, it visits the units that the source does not list because one of their agents was down.
  std::function<void(Time end, const std::function<void(const WorkUnit&)>& visit)> lost_in_downtime{};
  /// If it is set, it says whether an unserved unit was lost to a downtime or cut that is over at the end of the run.
  std::function<bool(const WorkUnit&, Time end)> is_lost_to_past_fault{};

  /// Such a unit waits for nothing, and does not show whether the service has resumed. Requires a run that has ended.
  bool has_lost(const WorkUnit& unit, Time end) const {
    return is_lost_to_past_fault && is_lost_to_past_fault(unit, end);
  }
};

enum class WorkSpan : std::uint8_t { latency, wait, service };

class WorkAccount {
 public:
  using Visit = std::function<void(const WorkUnit&)>;
  /// Visits each unit that was offered before the end of the run, also to a Byzantine agent.
  using Source = std::function<void(Time end, const Visit& visit)>;

  /// Borrows the timeline.
  WorkAccount(WorkKind kind, const FaultTimeline& faults, Source source)
      : kind_(std::move(kind)), faults_(&faults), source_(std::move(source)) {}
  /// A source refers to the object that holds its account, so neither may be copied.
  WorkAccount(const WorkAccount&) = delete;
  WorkAccount& operator=(const WorkAccount&) = delete;

  const WorkKind& kind() const { return kind_; }
  const FaultTimeline& faults() const { return *faults_; }
  /// Adds the period of another workload that offers this kind.
  void declare(std::optional<TimeWindow> period);
  /// Declares that the source has seen its last event. From then on, each figure is computed only once.
  void close() const;
  /// The same account without the unfinished units that withheld messages can explain, for the rules that end a run or
  /// report a stall. Nothing is excused if every unit has an attacker among its parties.
  const WorkAccount& owed() const;
  /// Visits the units whose owner had no permanent excuse at their offer, for work_deadline(). They need not count.
  void each_promised(Time end, const Visit& visit) const;
  /// Counts the omitted units that were offered at or after `after`.
  LeftOutWork left_out(Time end, Time after = kStartOfRun) const;
  /// Visits the units that count, as the source lists them.
  void each_listed(Time end, const Visit& visit) const;
  /// Visits the source's units. An open one is reported as failed if its owner has lost it.
  void each(Time end, const Visit& visit) const;
  /// Like each(), but with the units in flight, which every other function leaves out. The rules that end a run use it.
  void each_with_in_flight(Time end, const Visit& visit) const;
  WorkCount count(Time end) const;
  /// Summarises the completed units that were offered at or after `after`.
  DurationSummary summary(WorkSpan span, Time end, Time after = kStartOfRun) const;
  DurationSummary latency(Time end) const { return summary(WorkSpan::latency, end); }
  /// The period in which work was offered: the declared one, or else from the first offer until the next one after the
  /// last would have been due. It ends with the run at the latest.
  TimeWindow offer_period(Time end) const;
  /// The period that rates refer to: offer_period() from `after` on. It is extended to the last completion, unless the
  /// later completions are at most half of all and would lower the rate or follow a warm-up. If nothing completes, it
  /// lasts while work is open. It also covers the time in which closed loops have run.
  TimeWindow period(Time end, Time after = kStartOfRun) const;
  /// The units that were completed in the period, including both its ends.
  std::uint64_t completed_in(TimeWindow period, Time end) const;
  /// Returns the time at which the last unit of owed() ended, or `end` if one is open.
  Time active_until(Time end) const;

 private:
  struct Totals;
  struct KnownFigures;
  bool depends_on_standings() const;
  bool is_counted(const WorkUnit& unit, Time end) const;
  void list_counted(Time end, const Visit& visit) const;
  void list_owed(Time end, const Visit& visit) const;
  Totals totals(Time end) const;
  bool has_all_ended(Time end) const;
  void list_classified(Time end, bool with_in_flight, const Visit& visit) const;
  TimeWindow period_from_offers(Time end, Time after) const;

  WorkKind kind_;
  const FaultTimeline* faults_;
  Source source_;
  mutable std::shared_ptr<KnownFigures> known_;  ///< It is null until close().
  mutable std::unique_ptr<WorkAccount> owed_;    ///< It is made at its first use.
};

/// Returns the time at which the owner of an unfinished unit lost it, if it has. An owner loses all its units when it
/// goes down and then restarts without them or is still down at the end. A restart from disk loses those that it has
/// not started, and any crash or outage those that it has not taken up.
std::optional<Time> lost_by_owner(const WorkUnit& unit, const FaultTimeline& faults, Time end);

/// Returns the time by which a unit must have ended: `within` after its offer and after `heal_at`, on a DeadlineClock
/// that the downtimes of its owner and of `partner` interrupt. It is kNever if such a downtime has no end or loses the
/// unit, or if the unit is deferred.
Time deadline_after_downtimes(const WorkUnit& unit, Duration within, Time heal_at, const FaultTimeline& faults,
                              AgentId partner);
/// Returns that deadline for checks. If one of the two agents is excused before the unit has ended or is overdue, a
/// permanent excuse makes it kNever, and any other interrupts the clock.
Time work_deadline(const WorkUnit& unit, Duration within, Time heal_at, const FaultTimeline& faults,
                   AgentId partner = kNobody);
/// Stands in for work_deadline() in the rules that know no bound: the stop rule and the warning about unfinished work.
/// Returns true if a behaviour of `party` explains why the unit is open at `end`.
bool is_held_up_by(AgentId party, const WorkUnit& unit, const AgentExcuses& excuses, Time end);

}  // namespace conclave
