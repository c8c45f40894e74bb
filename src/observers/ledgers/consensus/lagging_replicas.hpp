// The one definition of a replica that is behind, for the note `replica_behind` and the check `catch_up`. No other
// metric shows such a replica, because a slot counts as decided at its first decision, and a client needs only some of
// the replicas.
//
// A live member is behind from the time of the first slot that it lacks. A replica that executes requests must have
// executed a slot, because it can decide one while it lacks an earlier one. If it has an executor, that must have
// finished the slot's block, and a checkpoint counts only when the earlier blocks are finished.
//
// The lag begins at the earliest with the replica's membership. A loss of state starts a lag, but never resets one. A
// downtime or silence restarts the bound unless that has passed. If the run was stopped, the note ignores a lag of less
// than 1 s.
#pragma once

#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <span>
#include <vector>

#include "core/estimate.hpp"
#include "core/event.hpp"
#include "core/roster.hpp"
#include "observe/fault_timeline.hpp"
#include "observers/ledgers/agent_table.hpp"
#include "observers/ledgers/consensus/member_changes.hpp"

namespace conclave {

class LaggingReplicas {
 public:
  /// A slot with requests, and the time of its first execution.
  struct ExecutedSlot {
    std::uint64_t sequence = 0;
    std::uint64_t requests = 0;
    Time at{};
  };
  struct Member {
    AgentId id = kNobody;
    /// The position of the first slot that it lacks, or the number of slots if it lacks none.
    std::size_t first_missing = 0;
    /// The time since which it has been behind as a member; kNever if it lacks no slot.
    Time behind_since = kNever;
  };
  /// The replicas of one group that have stayed behind.
  struct Lag {
    std::vector<AgentId> replicas;
    /// The replica that lacks the most requests. The fields below describe it.
    AgentId last = kNobody;
    std::uint64_t first_missing_slot = 0;
    std::uint64_t missing_requests = 0;
  };

  /// Borrows its arguments. Without an estimate, no replica has an executor.
  LaggingReplicas(const Roster& roster, const FaultTimeline& faults, const MemberChanges& changes,
                  const NetworkEstimate* estimate = nullptr);

  /// True if the replica's blocks take time, so that BlockExecuted ends an execution, and Executed only begins it.
  bool has_executor(AgentId replica) const {
    return index(replica) < with_executor_.size() && with_executor_[index(replica)];
  }

  /// Passes an emitted event to the function for its record, if there is one.
  void observe(const Event& event);
  void on_decided(const Event& event, std::uint64_t sequence) {
    if (!progress_[event.agent].executes) note_decision(event, sequence);
  }
  void on_executed(const Event& event, std::uint64_t sequence);
  void on_block_executed(const Event& event, std::uint64_t sequence);
  /// A checkpoint is behind the replica's own executions, unless it is a snapshot from another replica.
  void on_checkpointed(const Event& event, std::uint64_t sequence);

  /// The highest slot that the replica has reached since it last lost its state.
  std::uint64_t reached(AgentId replica) const;
  /// The members at the end, in ascending order, compared with these ascending slots.
  std::vector<Member> all_members(const Group& group, std::span<const ExecutedSlot> slots) const;
  /// True if the replica is excused or down for good in the last instant before `end`.
  bool is_absent(AgentId replica, Time end) const;
  /// The members that are not absent.
  std::vector<Member> members(const Group& group, std::span<const ExecutedSlot> slots, Time end) const;
  /// The highest slot that all these members have reached.
  std::uint64_t reached_by_all(const Group& group, Time end) const;
  /// Returns those of these ascending slots that some replica has finished, each with the time of the first to do so.
  std::vector<ExecutedSlot> finished(const Group& group, std::vector<ExecutedSlot> slots) const;
  /// `slots` are the group's slots above reached_by_all(), in ascending order. Returns nothing if the members have
  /// lacked them only for a moment, as when a run is stopped under load. That excuse does not hold if the run has
  /// `settled`, which means that it has completed its requests and ended by itself.
  std::optional<Lag> lag(const Group& group, std::span<const ExecutedSlot> slots, Time end, bool settled) const;
  /// Returns the time at which the member has been behind for `within`, on a DeadlineClock that its downtimes and ended
  /// excuses interrupt; kNever if it is not behind. A member that is still down is taken to return at `now`.
  Time deadline(const Member& member, Duration within, Time earliest_start, Time now) const;

 private:
  /// The highest slot that a replica has lost with its state, and when. Losing fewer slots later changes neither.
  struct Loss {
    std::uint64_t slot = 0;
    Time at{};
  };
  struct Progress {
    std::uint64_t applied = 0;     ///< The last slot that it has executed, or restored from a snapshot.
    std::uint64_t queued = 0;      ///< The last slot that it has given to its executor.
    std::uint64_t checkpoint = 0;  ///< Its highest checkpoint, which may still wait for the executor.
    std::uint64_t lowest_decided = std::numeric_limits<std::uint64_t>::max();
    std::uint64_t highest_decided = 0;
    Time at{};  ///< When this entry last changed.
    bool executes = false;
    Loss loss{};
  };

  /// The periods of the faults that have excused the replica for its omissions, and have ended before `now`.
  std::vector<TimeWindow> ended_excuses(AgentId replica, Time now) const;
  void note_decision(const Event& event, std::uint64_t sequence);
  void note_finished(const Event& event, std::uint64_t sequence);
  /// The replica's entry, without what a later restart has lost.
  Progress remembered(AgentId replica) const;
  std::uint64_t reached(AgentId replica, const Progress& progress) const;
  /// `missing` are the slots that the replica lacks, in ascending order. Returns kNever if there are none.
  Time start_of_lag(AgentId replica, std::span<const ExecutedSlot> missing) const;

  const Roster& roster_;
  const FaultTimeline& faults_;
  const MemberChanges& changes_;
  AgentTable<Progress> progress_;
  /// The slot of each group's first execution, by the group's first agent.
  std::map<AgentId, std::uint64_t> first_executed_;
  std::vector<bool> with_executor_;  ///< The index is the agent's number. It is empty if there is no executor.
  /// For each group with executors, by its first agent: the ascending slots that a replica was the first to finish.
  std::map<AgentId, std::vector<ExecutedSlot>> first_finished_;
};

}  // namespace conclave
