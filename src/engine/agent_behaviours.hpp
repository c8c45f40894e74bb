// Adds disks, and the behaviours in a scenario's `faults`, to the stacks of its agents.
#pragma once

#include <deque>
#include <memory>
#include <vector>

#include "core/stack.hpp"
#include "engine/simulation.hpp"
#include "host/disk_layer.hpp"

namespace conclave {

class AgentBehaviours {
 public:
  /// Adds a LeaderChoice to the simulation for each fault of a leader that is found during the run. Requires the
  /// simulation's routes and options.
  explicit AgentBehaviours(Simulation& simulation);

  /// The plan of an agent of the group at this position. Agents without a disk or behaviours share the honest plan.
  std::shared_ptr<const StackPlan> plan(AgentId id, std::size_t position, const GroupSection& group,
                                        const std::shared_ptr<const StackPlan>& honest) const;

 private:
  const LeaderChoice& choose_leader(const BehaviourFault& fault, Simulation& simulation);

  std::vector<std::vector<const BehaviourCatalog::Chosen*>> by_agent_;
  std::vector<std::vector<LeaderChoice*>> choices_;  ///< by position of the group
  std::vector<MakeLayer> disks_;                     ///< likewise; empty without a disk
  std::deque<BehaviourCatalog::Chosen> behaviours_;
};

}  // namespace conclave
