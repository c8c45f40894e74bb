// Collects the evidence of why consensus requests are late or incomplete. See Outcome::find_causes().
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/checker.hpp"
#include "core/containers/packed_table.hpp"
#include "core/digest.hpp"
#include "core/results/run_cause.hpp"
#include "observe/fault_timeline.hpp"
#include "observers/ledgers/agent_table.hpp"
#include "observers/ledgers/connectivity.hpp"
#include "observers/ledgers/consensus/member_changes.hpp"
#include "observers/ledgers/work_account.hpp"

namespace conclave {

class ConsensusDiagnosis {
 public:
  /// Borrows the timeline and the changes, which its owner keeps up to date.
  ConsensusDiagnosis(const RunFacts& facts, const FaultTimeline& timeline, const MemberChanges& changes);

  /// Requires an event that a truthful agent has emitted.
  void observe(const Event& event);
  /// The causes that lie with the replicas.
  RunCauses causes(const WorkAccount& requests, Time end) const;
  /// Names each group that elects its leader, and had not begun an election by the end of the run.
  RunCauses missing_elections() const;
  /// The weight of faulty replicas that the group is configured to tolerate. Without stake that is their number.
  std::uint64_t tolerated(const Group& group, const ConfigurationPeriod& members) const;
  /// Says that a protocol for crashes has Byzantine members, or returns an empty text. `verb` is "are" or "were".
  std::string untolerated_liars(const Group& group, const ConfigurationPeriod& members, std::string_view verb) const;

 private:
  struct Election {
    std::set<Digest> candidates;
    bool won = false;
  };
  struct Execution {
    std::uint64_t slot;
    Time at;
  };
  struct Replicas {
    std::map<std::uint64_t, Election> elections;  ///< The key is the term.
    /// The views that have timed out, each with its slot if views count per slot.
    std::set<std::pair<std::uint64_t, std::uint64_t>> timed_out;
    PackedTable<Execution> first_executed;  ///< The first execution of each slot, in ascending order.
    std::uint64_t highest_executed = 0;
    bool had_leader = false;
  };

  void add_excess_faults(const Group& group, const ConfigurationPeriod& members, RunCauses& causes) const;
  void add_lost_states(const Group& group, const ConfigurationPeriod& members, std::uint64_t byzantine,
                       RunCauses& causes) const;
  /// True if every member that was down at that time has returned with its state or from its disk.
  bool returned_with_state(const Group& group, const Stake& stake, Time at) const;
  /// True if no replica could reach a quorum at the end. Adds a cause if cuts have a part in that, or else if they
  /// took the quorum away during `wait`.
  bool explain_lost_quorum(const Group& group, TimeWindow wait, Time end, RunCauses& causes) const;
  /// True if no replica could reach a quorum just before `until`. Adds a cause of this kind if cuts have a part in
  /// that; `when` names the time.
  bool lacks_quorum(const Group& group, const ConfigurationPeriod& members, Time until, std::string_view when,
                    RunCause::Kind kind, RunCauses& causes) const;
  void add_leader_changes(const Group& group, const Replicas& replicas, RunCauses& causes) const;
  void add_laggards(const Group& group, const Replicas& replicas, Time end, RunCauses& causes) const;
  Replicas& replicas_of(AgentId id) { return groups_[roster_.group_of(id).agents.first]; }

  const Roster& roster_;
  const NetworkEstimate& estimate_;
  const FaultTimeline& timeline_;
  const MemberChanges& changes_;
  const Connectivity* connectivity_;    ///< It may be null.
  std::map<AgentId, Replicas> groups_;  ///< The key is the first agent of the group.
  AgentTable<std::uint64_t> reached_;   ///< The last slot that each agent's state includes.
  std::set<std::pair<AgentId, Time>> disk_recoveries_;
};

}  // namespace conclave
