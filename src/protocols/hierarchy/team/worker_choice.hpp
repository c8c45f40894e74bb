// Chooses the worker for one task: the one that would end it first (workforce.hpp), counting the data that must travel
// there and the work that it has already. A task waits for a fast worker whose branch is full, rather than going to a
// slow one that would end it much later.
//
// A choice assigns nothing. It can change the estimates, because a search notices late workers and full branches.
#pragma once

#include <cstdint>

#include "core/protocol.hpp"
#include "protocols/hierarchy/team/subordinates.hpp"
#include "protocols/hierarchy/team/team_rules.hpp"
#include "protocols/hierarchy/team/team_tasks.hpp"
#include "protocols/hierarchy/team/worker_estimates.hpp"

namespace conclave {

/// Each function that returns a choice chooses kNobody if no worker qualifies. Otherwise the worker's branch accepts
/// the task.
class WorkerChoice {
 public:
  /// Where the tasks of one placement class could start at once.
  struct Opening {
    /// The best worker of the branches with enough free cores, or kNobody.
    AgentId worker = kNobody;
    /// The free cores of all those branches.
    std::int64_t cores = 0;
  };

  /// Borrows all arguments.
  WorkerChoice(const TeamRules& rules, WorkerEstimates& estimates, const Subordinates& subordinates,
               const TeamTasks& tasks)
      : rules_(rules), estimates_(estimates), subordinates_(subordinates), tasks_(tasks) {}

  /// Returns the worker for a waiting task, by all rules. Its branch may have no room yet.
  Workforce::Choice choose(const View& view, const HierarchyDelegate& order);
  /// Returns the worker that would end the task first, outside the branch of `excluded`. With `needs_room`, only
  /// branches that have room now qualify. Without either restriction, a planned worker comes first.
  Workforce::Choice soonest(const View& view, const HierarchyDelegate& order, AgentId excluded, bool needs_room);
  /// Lets the scheduler of the rules choose among the workers that can take the task now. Requires a scheduler, and
  /// throws a UserError if it chooses no candidate.
  Workforce::Choice ask_scheduler(const View& view, const HierarchyDelegate& order) const;
  /// Considers only the branches that have had an idle worker for at least `idle_beats` heartbeats.
  Opening opening_for(const View& view, const HierarchyDelegate& order, std::uint32_t idle_beats) const;
  /// Returns true if a subordinate that has joined has room for the task.
  bool anybody_has_room(const HierarchyDelegate& order);

 private:
  bool has_room_for(const Workforce::Choice& choice, const HierarchyDelegate& order) const;
  Workforce::Choice soonest_overtaking(const View& view, const HierarchyDelegate& order) const;
  Workforce::Choice or_idle(const View& view, const HierarchyDelegate& order, const Workforce::Choice& best) const;
  Workforce::Choice or_now(const View& view, const HierarchyDelegate& order, const Workforce::Choice& best);
  Workforce::Choice or_holder(const View& view, const HierarchyDelegate& order, const Workforce::Choice& best) const;

  const TeamRules& rules_;
  WorkerEstimates& estimates_;
  const Subordinates& subordinates_;
  const TeamTasks& tasks_;
  /// The subordinate that anybody_has_room() has last found, and tries first. It may have left, and it changes no
  /// answer.
  AgentId last_with_room_ = kNobody;
};

}  // namespace conclave
