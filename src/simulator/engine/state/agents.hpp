// The agents of one run, with their keys, their processors and what their layers borrow.
#pragma once

#include <algorithm>
#include <cstddef>
#include <memory>
#include <utility>
#include <vector>

#include "core/crypto.hpp"
#include "simulator/engine/agents/agent.hpp"
#include "simulator/engine/agents/behaviour_changes.hpp"
#include "simulator/engine/agents/leader_choice.hpp"
#include "simulator/engine/agents/processors.hpp"

namespace conclave {

class LeaderHistory;
struct StackPlan;

/// A range of Agent, in the order of their ids.
class Agents {
 public:
  std::unique_ptr<KeyRing> keys;
  Processors processors;
  LeaderChoices leader_choices;
  /// One for each group whose leader a link fault has left unnamed, as it has in a trial run.
  std::vector<std::shared_ptr<const LeaderHistory>> leader_histories;
  BehaviourChanges behaviour_changes;
  /// The latest turn of each agent with a process, an executor or shared processors. It is not free while it waits.
  std::vector<Processors::Turn> last_turns;
  /// The index is the agent. The list ends with the last agent that has a layer, and is null for those without one.
  std::vector<std::shared_ptr<const StackPlan>> layered_stacks;

  /// Makes room for all agents, so that add() moves none of them.
  void reserve(std::size_t count) {
    agents_.reserve(count);
    last_turns.resize(count);
  }
  /// Requires that the agent has the next id.
  Agent& add(Agent&& agent) { return agents_.emplace_back(std::move(agent)); }

  [[gnu::always_inline]] Agent& operator[](AgentId id) { return agents_[index(id)]; }
  [[gnu::always_inline]] const Agent& operator[](AgentId id) const { return agents_[index(id)]; }
  std::size_t size() const { return agents_.size(); }
  auto begin() { return agents_.begin(); }
  auto end() { return agents_.end(); }
  auto begin() const { return agents_.begin(); }
  auto end() const { return agents_.end(); }

  /// The time that an agent has spent in steps up to `until`. Requires that it has taken no later input.
  Duration handling_time(const Agent& agent, Time until) const {
    const bool has_turns = agent.process || agent.executor_layer != 0 || !processors.own();
    const Processors::Turn last = has_turns ? last_turns[index(agent.id)] : Processors::Turn{until, agent.busy_until};
    const Duration ahead = last.done - std::max(last.begins, until);
    return agent.stepping.busy - std::clamp(ahead, Duration::zero(), agent.stepping.busy);
  }

 private:
  std::vector<Agent> agents_;  ///< It comes last, because the agents' layers borrow the other members.
};

}  // namespace conclave
