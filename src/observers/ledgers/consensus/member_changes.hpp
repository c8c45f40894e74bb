// How far each group has come in its plan of members (core/member_plan.hpp), and the source of `member_changes` in the
// work ledger. It believes the truthful replicas, and all those of a protocol that tolerates only crashes.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/member_plan.hpp"
#include "observers/ledgers/work_account.hpp"

namespace conclave {

inline constexpr std::string_view kMemberChangesWork = "member_changes";

/// A stage, and the slot that holds it.
struct StageInLog {
  PlanStage stage = 0;
  std::uint64_t slot = 0;
  bool operator==(const StageInLog&) const = default;
};

/// The time in which a group needs quorums of one configuration. Two such periods overlap in a joint stage.
struct ConfigurationPeriod {
  std::uint32_t number;
  Stake stake;
  TimeWindow window;
};

class MemberChanges final : public Observer {
 public:
  struct Decision {
    std::uint64_t slot;
    EventPlace at;
  };
  struct Wait {
    std::vector<AgentId> replicas;     ///< The replicas that are missing. It is empty if the events single out none.
    std::string text;                  ///< A description such as "replica[3] (down)".
    std::vector<EventPlace> events{};  ///< The last event of each replica that the text names.
  };

  explicit MemberChanges(const RunFacts& facts);

  EventKinds interests() const override { return groups_.empty() ? EventKinds{} : FaultTimeline::kInterests; }
  /// Any record can be the last event of a replica.
  bool reads_record(const RecordType&) const override { return !groups_.empty(); }
  void observe(const Event& event) override;

  /// Change k of a group has the number k, and the group's position in the roster as its part.
  const WorkAccount& account() const { return account_; }
  const Group& group_of(const WorkUnit& change) const { return roster_.groups()[change.part]; }
  /// Requires a change that is open at `end`.
  Wait wait_of(const WorkUnit& change, Time end) const;
  /// The configurations that the group has used, in order. A group without a plan has one.
  std::vector<ConfigurationPeriod> periods(const Group& group) const;

  // These require a group with a plan.

  StageInLog used_by(AgentId replica) const { return replicas_[index(replica)].uses; }
  /// The first decision of a stage above 0, or null.
  const Decision* decision_of(const Group& group, PlanStage stage) const;
  /// The last stage that was decided at least the protocol's `change_delay` slots before this one.
  StageInLog stage_for(const Group& group, std::uint64_t slot) const;
  /// The first decision of the highest slot.
  const std::optional<Decision>& last_decision(const Group& group) const { return progress_of(group).last; }

 private:
  struct Replica {
    StageInLog uses;
    EventPlace last_event;
    std::uint64_t reached = 0;  ///< The highest slot that it has voted for, decided or installed.
  };
  struct GroupProgress {
    std::uint64_t delay;
    bool only_crashes;
    std::map<PlanStage, Decision> decided{};
    std::vector<Time> reached_at{kStartOfRun};  ///< For each stage, the first use of it or of a later one.
    std::optional<Decision> last{};
  };

  const GroupProgress& progress_of(const Group& group) const { return groups_.at(group.agents.first); }
  Time first_use(const Group& group, PlanStage stage) const;
  Time completion(const Group& group, std::uint32_t change) const;
  void each(Time end, const WorkAccount::Visit& visit) const;
  std::map<AgentId, std::string> absences(const Group& group, Time end) const;

  const Roster& roster_;
  FaultTimeline timeline_;
  std::map<AgentId, GroupProgress> groups_;  ///< The groups with a plan, by their first agents.
  std::vector<Replica> replicas_;            ///< The index is the agent's number.
  WorkAccount account_;
};

/// Returns a text such as "configuration 1" or "joint configuration 0 and 1".
std::string stage_text(PlanStage stage);

}  // namespace conclave
