// Who has to go, and who may not come back yet. Every manager counts how often a report keeps tasks too long; the root
// looks at what its managers say of others: who finds most of its reports too slow has kept the tasks itself, and who
// misses again and again such as are there does harm.
#pragma once

#include <cstdint>
#include <deque>
#include <map>

#include "core/ids.hpp"
#include "core/time.hpp"

namespace conclave {

class Discipline {
 public:
  struct Rules {
    Duration beat{};       ///< time between two heartbeats
    Duration calm{};       ///< whoever comes back later than that after an alarm may have been gone
    Duration probation{};  ///< whoever had to go gets no place for so long
  };
  explicit Discipline(const Rules& rules) : rules_(rules) {}

  /// A report has kept tasks too long. True if that is once too often.
  bool strike(AgentId report);
  /// It has been accused: the count begins anew.
  void settle(AgentId report) { strikes_.erase(report); }

  /// A manager finds one of its reports too slow. True if it has said that of most of them.
  bool blames_others(AgentId manager, std::size_t reports);
  /// The same, but a complaint about a member that has been found too slow before is no evidence against its manager.
  /// The complaints of a manager that blames others are void.
  bool blames_others(AgentId manager, std::size_t reports, AgentId accused);

  /// A manager misses a report.
  void note_alarm(AgentId missed, AgentId manager, Time now);
  /// Somebody asks for a place who last heard from its manager at `heard`. The manager that has missed it although it
  /// was there, if that manager has done so too often; otherwise nobody.
  AgentId note_return(AgentId came, Time heard, Time now);

  /// The manager whose alarm note_return would count as false, or kNobody.
  AgentId doubtful_alarm(AgentId came, Time heard, Time now) const;

  void dismiss(AgentId member, Time now) { dismissed_[member] = now + rules_.probation; }
  bool dismissed(AgentId member, Time now) const;

 private:
  struct Alarm {
    AgentId manager;
    Time at;
  };
  const Rules rules_;
  std::map<AgentId, std::uint32_t> strikes_;          ///< by report
  std::map<AgentId, std::size_t> complaints_;         ///< by manager: of how many reports
  std::map<AgentId, AgentId> found_slow_;             ///< by member: the manager that has complained first
  std::map<AgentId, Alarm> alarms_;                   ///< by who has been missed, and not come back
  std::map<AgentId, std::deque<Time>> false_alarms_;  ///< by manager: those of late
  std::map<AgentId, Time> dismissed_;                 ///< until when
};

}  // namespace conclave
