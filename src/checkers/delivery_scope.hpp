// Two limits on the messages that a delivery checker compares: the conversation's order, and the receiver's memory.
#pragma once

#include <algorithm>
#include <cstdint>
#include <initializer_list>
#include <string_view>
#include <utility>
#include <vector>

#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/estimate.hpp"
#include "observe/fault_timeline.hpp"

namespace conclave {

/// The conversations to which an order applies. If a group's `conversations` layer gives some conversations one of
/// `orders`, only those are checked. Otherwise all of the group's messages are checked.
class ConversationScope {
 public:
  ConversationScope(const RunFacts& facts, std::initializer_list<std::string_view> orders) {
    for (const Group& group : facts.roster.groups()) {
      const Value* written = orders_of(facts.estimate, group);
      if (!written) continue;
      std::vector<bool> covered;
      for (const Value& order : written->items)
        covered.push_back(std::find(orders.begin(), orders.end(), order.text) != orders.end());
      if (std::find(covered.begin(), covered.end(), true) != covered.end())
        groups_.emplace_back(group.agents, std::move(covered));
    }
  }

  bool covers(AgentId author, std::uint32_t conversation) const {
    for (const auto& [agents, covered] : groups_)
      if (agents.contains(author)) return covered[std::min<std::size_t>(conversation, covered.size() - 1)];
    return true;
  }

 private:
  /// The option `orders` of the group's ordering layer; null if it has none.
  static const Value* orders_of(const NetworkEstimate& estimate, const Group& group) {
    for (const ComponentInfo& layer : all_components()) {
      if (layer.traits.stack.role != StackRole::order) continue;
      const Value* options = estimate.options(group.name, layer.name);
      if (const Value* orders = options ? options->find("orders") : nullptr) return orders;
    }
    return nullptr;
  }

  std::vector<std::pair<AgentRange, std::vector<bool>>> groups_;
};

/// Counts each agent's restarts without state. A receiver cannot know which messages an earlier incarnation delivered.
class Incarnations {
 public:
  /// With `ignore_restarts`, every agent stays in its first incarnation.
  Incarnations(const Roster& roster, bool ignore_restarts)
      : roster_(&roster), restarts_(roster.size(), 0), ignore_(ignore_restarts) {}

  /// Returns true if the event begins a new incarnation of its agent.
  bool observe(const Event& event) {
    if (ignore_ || !loses_state_in(event, *roster_, StateOwner::delivery_layers)) return false;
    restarts_[index(event.agent)]++;
    return true;
  }
  /// A label from 1 to 255, which changes with each restart.
  std::uint8_t of(AgentId id) const { return static_cast<std::uint8_t>(restarts_[index(id)] % 255 + 1); }

 private:
  const Roster* roster_;
  std::vector<std::uint32_t> restarts_;
  bool ignore_;
};

}  // namespace conclave
