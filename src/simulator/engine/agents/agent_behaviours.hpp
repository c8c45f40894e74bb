// Adds disks, and the behaviours in a scenario's `faults`, to the stacks of its agents. Stops go to their processes.
#pragma once

#include <deque>
#include <memory>
#include <vector>

#include "core/groups/stack.hpp"
#include "core/host/disk_layer.hpp"
#include "simulator/engine/agents/agent_process.hpp"
#include "simulator/engine/simulation.hpp"

namespace conclave {

class AgentBehaviours {
 public:
  /// Adds a LeaderChoice to the simulation for each behaviour of a leader that is found during the run, and a
  /// LeaderHistory for each group of wanted_leaders(). Requires the simulation's routes and options.
  explicit AgentBehaviours(Simulation& simulation);

  struct Planned {
    std::shared_ptr<const StackPlan> stack;  ///< agents without a disk or faults share the honest plan
    std::shared_ptr<AgentProcess> process;   ///< the process is null if the agent needs none
  };
  /// Plans the stack and the process of an agent of the group at this position.
  Planned plan(const Deployment& deployment, std::size_t position, const GroupSection& group,
               const std::shared_ptr<const StackPlan>& honest) const;

 private:
  struct Fault {
    BehaviourCatalog::Chosen behaviour;
    std::uint32_t entry;
    const LayerGate* gate;
  };

  StackPlan stack(const StackPlan& honest, std::size_t position, const GroupSection& group,
                  const std::vector<const BehaviourCatalog::Chosen*>& own, const MakeLayer& disk) const;
  const LeaderChoice& choose_leader(AgentId member, Time at, Simulation& simulation);
  void record_wanted_leaders(Simulation& simulation);

  std::vector<std::vector<const Fault*>> by_agent_;
  /// The layers that find the leaders of each group, by the group's position in the roster.
  std::vector<std::vector<MakeLayer>> leader_observers_;
  std::deque<Fault> faults_;
  HostRebooted rebooted_;
  const bool resets_streams_;
  const bool has_host_outages_;
};

}  // namespace conclave
