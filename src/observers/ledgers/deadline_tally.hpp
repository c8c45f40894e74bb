// Applies deadlines for the liveness checkers. A checker supplies its bound, its family's excuses and its sentences.
// It adds each unit of work once, then calls look_for_stop(), and puts cases() into its verdict.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "core/checker.hpp"
#include "observers/ledgers/work_account.hpp"

namespace conclave {

enum class Timeliness : std::uint8_t {
  on_time,  ///< The unit was completed by its deadline.
  late,     ///< It ended after its deadline.
  overdue,  ///< It is open, and the run has reached its deadline.
  stopped,  ///< It failed, was cancelled, expired or was refused by its deadline, which shows no service.
  excused,  ///< A fault has removed its deadline.
  not_due,  ///< It is open, and the run ended before its deadline.
};

/// A state that one or two agents must reach, such as a place in a tree or an entry in a member list.
struct Obligation {
  AgentId agent;
  AgentId partner = kNobody;
  Time since{};
  Duration within{};
  Duration brief_pause{};  ///< A shorter pause moves the deadline by its length, and does not restart the bound.
};

class DeadlineTally {
 public:
  /// Borrows the roster and the timeline.
  DeadlineTally(const RunFacts& facts, const FaultTimeline& faults)
      : roster_(&facts.roster), heal_at_(facts.heal_at), faults_(&faults) {}

  /// See work_deadline().
  Time deadline(const WorkUnit& unit, Duration within, AgentId partner = kNobody) const {
    return work_deadline(unit, within, heal_at_, *faults_, partner);
  }
  /// Returns an obligation's deadline on a DeadlineClock, which the downtimes before `now` interrupt. The clock begins
  /// anew if the agent has lost its state.
  Time deadline(const Obligation& obligation, Time now) const;

  /// `due` is kNever for a unit without a deadline. `end` is that of the run, and matters only for an open unit.
  Timeliness add(const WorkUnit& unit, Time due, Time end);
  /// This form is for a `due` that follows from a bound that the scenario can state. The bound is used only for
  /// advisories().
  Timeliness add(const WorkUnit& unit, Time due, Time end, std::optional<Duration> within);
  /// These two count the units that the checker decides by a rule of its own.
  void add_violated(std::uint64_t count = 1) { cases_.violated += count; }
  void add_excused(std::uint64_t count = 1) { cases_.excused += count; }

  /// Applies service_stop() to one kind of work. It lists the units only if the added ones leave a stop possible.
  void look_for_stop(const WorkAccount::Source& units, Time end);
  /// Returns the time since which the system has not served, or kNever if it still does. It is for a checker without
  /// deadlines.
  Time unserved_since(const WorkAccount::Source& units, Time end, bool fails_by_timeout = false) const;
  /// Takes a dropped message, which can show that a cut has stopped the system.
  void note_drop(const Event& drop) {
    if (is_cut(static_cast<DropReason>(drop.amount))) last_cut_ = drop.time;
  }

  const CaseCounts& cases() const { return cases_; }
  /// A note if most cases held only because their bound counts from `heal_at`.
  Advisories advisories() const;

 private:
  /// The later of the last cut and the last start of a downtime that lasts until `end`.
  std::optional<Time> last_fault(Time end) const;

  const Roster* roster_;
  Time heal_at_;
  const FaultTimeline* faults_;
  std::optional<Time> last_cut_;
  CaseCounts cases_;
  /// The cases that held although they exceeded `bound_`, because they began before `heal_at`.
  std::uint64_t held_by_healing_ = 0;
  Duration bound_{};
  bool has_shed_ = false;  ///< A unit has expired or was refused.
  TimeWindow last_completed_{kStartOfRun, kStartOfRun};
};

/// For work with a deadline for each receiver, which the checker applies. Any receipt counts as service.
class BroadcastTally : public DeadlineTally {
 public:
  using DeadlineTally::DeadlineTally;

  /// Takes a broadcast that has missed no deadline. `received` is kNever if it has reached nobody, and `pending` the
  /// latest deadline of the receivers that still need it. `within` is used only for advisories().
  void add_broadcast(Time offered, Time received, std::optional<Time> pending, Time end,
                     std::optional<Duration> within = std::nullopt);
  void look_for_stop(Time end);

 private:
  std::vector<TimeWindow> until_receipt_;
};

}  // namespace conclave
