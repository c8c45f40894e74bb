// The root's audit of its managers. It detects four faults that only the testimony of other members can reveal:
//
//   favouritism         a manager queues tasks at one subordinate while others are idle (member/fairness.hpp)
//   false alarms        it repeatedly reports live subordinates as silent
//   blame for others    it reports most of its subordinates as slow
//   withheld charters   the members that are placed below it never hear from it
//
// The audit sends its queries and returns its findings. It removes nobody and changes no organisation.
//
// A manager that seems to withhold charters becomes a worker, but is not accused, because a broken link looks the same.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>

#include "core/clock_tolerance.hpp"
#include "core/protocol.hpp"
#include "protocols/hierarchy/member/detail/accusation.hpp"
#include "protocols/hierarchy/member/detail/leadership.hpp"
#include "protocols/hierarchy/member/discipline.hpp"
#include "protocols/hierarchy/member/idle_messages.hpp"
#include "protocols/hierarchy/member/place.hpp"
#include "protocols/hierarchy/team/team.hpp"

namespace conclave {

/// Owns the testimony against each manager, and the lists of dismissed and demoted members. These lists outlast a term.
/// All methods that are not queries of those lists require that the member is the root.
class ManagerAudit {
 public:
  /// The state that the audit reads. All of it must outlive the audit.
  struct Context {
    const Leadership& leadership;
    const MemberPlace& place;
    const Team& team;
    const ClockTolerance& clocks;
  };
  /// The tasks of each worker since the organisation last changed.
  struct WorkCounts {
    const std::map<AgentId, std::uint32_t>& done;
    /// The tasks that have waited behind another task at their worker.
    const std::map<AgentId, std::uint32_t>& queued;
    Time since;
  };

  ManagerAudit(const Context& context, const Discipline::Rules& rules);

  /// True during the `probation` of a member that was removed for an offence.
  bool is_dismissed(AgentId member, Time now) const { return discipline_.dismissed(member, now); }
  /// True if the member has withheld charters, so that it should not manage again.
  bool is_demoted(AgentId member) const { return discipline_.demoted(member); }

  /// Judges the report that `manager` has lost `gone`. Returns an accusation of the manager if it blames too many
  /// others. Otherwise the report is accepted, and `gone` is dismissed unless it was only silent.
  std::optional<MemberAccusation> review_loss(AgentId gone, AgentId manager, LossReason reason, Time now);

  /// Call when the task `last` has ended a job. Asks the workers that seem to have been left idle to confirm that.
  void query_idle_workers(const View& view, TaskName last, const WorkCounts& counts, Outbox& out);
  /// Accuses a manager once enough of its workers have confirmed that they were idle.
  std::optional<MemberAccusation> on_idle(AgentId from, const HierarchyIdle& idle, const WorkCounts& counts);

  /// Asks a member that registers soon after it was suspected whether the alarm was false. `heard` is the time on its
  /// clock at which it last heard from a manager.
  void query_alarm(const View& view, AgentId returned, Time heard, Outbox& out) const;
  /// Accuses a manager that has reached the limit of false alarms.
  std::optional<MemberAccusation> on_false_alarm(const View& view, AgentId from, const HierarchyFalseAlarm& alarm);

  /// Demotes a manager from which the registering member has repeatedly not heard. Returns that manager if it still
  /// has a place, which it must lose, and otherwise kNobody.
  AgentId demote_unheard_manager(AgentId returned, Time heard);

 private:
  bool is_root() const { return leadership_.leads() && place_.placed(); }
  bool has_place(AgentId member) const { return place_of(place_.nodes(), member) < place_.nodes().size(); }

  const Leadership& leadership_;
  const MemberPlace& place_;
  const Team& team_;
  const ClockTolerance& clocks_;

  Discipline discipline_;
  /// The members that have answered the latest idle queries.
  std::set<AgentId> confirmed_idle_;
  /// The task whose result triggered the latest idle queries.
  TaskName queried_after_;
  /// The calls of query_idle_workers(), and the number of the next one that searches.
  std::size_t jobs_closed_ = 0;
  std::size_t next_query_ = 0;
};

}  // namespace conclave
