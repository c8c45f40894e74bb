// Two limits on the messages that a delivery checker compares: the conversation's order, and the receiver's memory.
#pragma once

#include <algorithm>
#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/estimate.hpp"
#include "core/messages/rule_support.hpp"
#include "observe/fault_timeline.hpp"
#include "words/delivery/events.hpp"

namespace conclave {

/// The messages to which an order applies. A message whose rule has chosen an order has only that one. For the others,
/// if a group's `conversations` layer gives some messages one of `orders`, only those are checked. Otherwise all of the
/// group's messages are checked.
class ConversationScope {
 public:
  ConversationScope(const RunFacts& facts, std::initializer_list<std::string_view> orders) {
    const auto is_listed = [&](std::string_view order) { return std::ranges::count(orders, order) > 0; };
    for (const MessageOrder chosen : {MessageOrder::strict, MessageOrder::causal, MessageOrder::partial}) {
      // A rule gives a message the same conversation and key, so strict order is also the order by key.
      const bool is_by_key = chosen == MessageOrder::strict && is_listed("per_key");
      if (orders.size() == 0 || is_listed(name_in_orders(chosen)) || is_by_key) chosen_orders_.push_back(chosen);
    }

    for (const Group& group : facts.roster.groups()) {
      const Value* written = orders_of(facts.estimate, group);
      if (!written || written->items.empty()) continue;
      GroupOrders own{group.agents, {}, {}};
      for (const Value& order : written->items) {
        own.names.push_back(order.text);
        own.covered.push_back(is_listed(order.text));
      }

      const auto is_asked_for = [&](MessageOrder chosen) { return rules_ask_for(facts.estimate, group, chosen); };
      if (std::ranges::any_of(own.names, is_listed) || std::ranges::any_of(chosen_orders_, is_asked_for))
        groups_.push_back(std::move(own));
    }
  }

  bool covers(AgentId author, std::uint32_t conversation) const {
    const GroupOrders* group = group_of(author);
    return !group || group->covered[group->position(conversation)];
  }
  bool covers(AgentId author, const MessageSubmitted& message) const {
    if (message.order == MessageOrder::of_stack) return covers(author, message.conversation);
    return std::ranges::count(chosen_orders_, message.order) > 0;
  }

  /// `conversations` does not order two messages of one lane if a rule gives them different orders. So this returns
  /// another lane for each order that is not the conversation's usual one.
  std::uint32_t lane_in_order(AgentId author, const MessageSubmitted& message, std::uint32_t lane) const {
    constexpr std::uint32_t kSpread = 0x9e37'79b9;
    const GroupOrders* group = message.order == MessageOrder::of_stack ? nullptr : group_of(author);
    if (!group || group->names[group->position(message.conversation)] == name_in_orders(message.order)) return lane;
    return lane ^ (kSpread * static_cast<std::uint32_t>(message.order));
  }

 private:
  /// The entries of one group's `orders`, of which there is at least one.
  struct GroupOrders {
    AgentRange agents;
    std::vector<std::string> names;
    std::vector<bool> covered;

    std::size_t position(std::uint32_t conversation) const {
      return std::min<std::size_t>(conversation, names.size() - 1);
    }
  };

  static std::string_view name_in_orders(MessageOrder chosen) {
    if (chosen == MessageOrder::strict) return "strict";
    if (chosen == MessageOrder::causal) return "causal";
    return chosen == MessageOrder::partial ? "dependencies" : "none";
  }

  const GroupOrders* group_of(AgentId author) const {
    for (const GroupOrders& group : groups_)
      if (group.agents.contains(author)) return &group;
    return nullptr;
  }

  /// The option `orders` of the group's ordering layer; null if it has none.
  static const Value* orders_of(const NetworkEstimate& estimate, const Group& group) {
    for (const ComponentInfo& layer : all_components()) {
      if (layer.traits.stack.role != StackRole::order) continue;
      const Value* options = estimate.options(group.name, layer.name);
      if (const Value* orders = options ? options->find("orders") : nullptr) return orders;
    }
    return nullptr;
  }

  std::vector<MessageOrder> chosen_orders_;  ///< the choices of a rule that include the checked order
  std::vector<GroupOrders> groups_;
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
