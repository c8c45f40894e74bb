// Finds the replicas that lack executed requests when the run ends. No other metric shows them, because a slot counts
// as decided at its first decision, and a client needs only some of the replicas.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "core/event.hpp"
#include "core/roster.hpp"
#include "observe/agent_table.hpp"
#include "observe/consensus/member_changes.hpp"
#include "observe/fault_timeline.hpp"

namespace conclave {

class LaggingReplicas {
 public:
  /// A slot with requests, and the time of its first execution.
  struct ExecutedSlot {
    std::uint64_t sequence = 0;
    std::uint64_t requests = 0;
    Time at{};
  };
  /// The replicas of one group that have stayed behind.
  struct Lag {
    std::vector<AgentId> replicas;
    /// The replica that lacks the most requests. The fields below describe it.
    AgentId last = kNobody;
    std::uint64_t first_missing_slot = 0;
    std::uint64_t missing_requests = 0;
  };

  /// Borrows its arguments.
  LaggingReplicas(const Roster& roster, const FaultTimeline& faults, const MemberChanges& changes)
      : faults_(faults), changes_(changes), progress_(roster) {}

  void on_executed(const Event& event, std::uint64_t sequence) { progress_[event.agent] = {sequence, event.time}; }
  /// A checkpoint is behind the replica's own executions, unless it is a snapshot from another replica.
  void on_checkpointed(const Event& event, std::uint64_t sequence);

  /// The highest slot that all live, honest members of the group have reached.
  std::uint64_t reached_by_all(const Group& group, Time end) const;
  /// `slots` are the group's slots above reached_by_all(), in ascending order. Returns nothing if the members have
  /// lacked them only for a moment, as when a run is stopped under load. That excuse does not hold if the run has
  /// `settled`, which means that it has completed its requests and ended by itself.
  std::optional<Lag> lag(const Group& group, std::span<const ExecutedSlot> slots, Time end, bool settled) const;

 private:
  struct Progress {
    std::uint64_t sequence = 0;
    Time at{};
  };

  std::vector<AgentId> live_members(const Group& group, Time end) const;
  std::uint64_t reached(AgentId replica) const;

  const FaultTimeline& faults_;
  const MemberChanges& changes_;
  AgentTable<Progress> progress_;
};

}  // namespace conclave
