// Decides which members to dismiss, and when they may return. The root also checks the managers' complaints. A manager
// that calls most of its subordinates slow is taken to have delayed the tasks itself, and one that repeatedly suspects
// live members is raising false alarms.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <set>

#include "core/ids.hpp"
#include "core/time.hpp"

namespace conclave {

class Discipline {
 public:
  struct Rules {
    /// The time between two heartbeats.
    Duration beat{};
    /// An alarm does not count as false if the suspected member returns later than this.
    Duration calm{};
    /// The time for which a dismissed member gets no place.
    Duration probation{};
  };
  explicit Discipline(const Rules& rules) : rules_(rules) {}

  /// Counts a manager's complaint about a slow subordinate. Returns true, and resets the count, once the complaints
  /// exceed half of its `reports` subordinates. The first complaint is always believed.
  bool blames_others(AgentId manager, std::size_t reports);
  /// Like the overload above, but ignores the complaint if `accused` was reported as slow before. When it returns true,
  /// it discards all of this manager's complaints.
  bool blames_others(AgentId manager, std::size_t reports, AgentId accused);

  /// Records that `manager` suspects its subordinate `missed` of having failed.
  void note_alarm(AgentId missed, AgentId manager, Time now);
  /// Records the return of the suspected member `came`, which last heard from its manager at `heard`. Returns that
  /// manager if the alarm was false and the manager has reached the limit of false alarms, and otherwise kNobody.
  AgentId note_return(AgentId came, Time heard, Time now);

  /// The manager whose alarm note_return would count as false, or kNobody.
  AgentId doubtful_alarm(AgentId came, Time heard, Time now) const;

  /// Records a registration of `came`. If it has repeatedly been reported as silent, and has never heard from a manager
  /// in between, returns the manager that reported it last. Otherwise returns kNobody.
  AgentId unheard_manager(AgentId came, Time heard);
  /// A demoted member manages again only if no other can.
  void demote(AgentId manager) { demoted_.insert(manager); }
  bool demoted(AgentId member) const { return demoted_.contains(member); }

  void dismiss(AgentId member, Time now) { dismissed_[member] = now + rules_.probation; }
  bool dismissed(AgentId member, Time now) const;

 private:
  struct Alarm {
    AgentId manager;
    Time at;
  };
  /// The placements of a member since it last heard from a manager.
  struct FailedPlacements {
    Time heard;
    Time last_alarm{};
    std::uint64_t count = 0;
  };
  const Rules rules_;
  std::map<AgentId, FailedPlacements> failed_placements_;
  std::set<AgentId> demoted_;
  /// For each witness, the manager that was accused of false alarms after its testimony.
  std::map<AgentId, AgentId> convicted_;
  /// For each manager, the number of subordinates that it has reported as slow.
  std::map<AgentId, std::size_t> complaints_;
  /// For each member that was reported as slow, the manager that reported it first.
  std::map<AgentId, AgentId> found_slow_;
  /// The latest alarm about each suspected member. note_return() removes it.
  std::map<AgentId, Alarm> alarms_;
  /// For each manager, the times of its recent false alarms.
  std::map<AgentId, std::deque<Time>> false_alarms_;
  /// For each dismissed member, the end of its probation.
  std::map<AgentId, Time> dismissed_;
};

}  // namespace conclave
