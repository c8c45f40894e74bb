// What a stack can do for the rules of `messages`, and where it gets the hidden layer that applies them.
//
// That layer lies inside all delivery layers, so it labels a message before they see it. It lies directly outside the
// component that names messages for the checkers, so it can add the label to that component's event.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/component.hpp"
#include "core/messages/message_rule.hpp"

namespace conclave {

class RuleStack {
 public:
  /// `stack` has the names of the layers from the outermost on, and then that of the protocol.
  explicit RuleStack(const std::vector<std::string>& stack);

  /// The number of layers outside the hidden one. It is empty if rules cannot have an effect in this stack.
  std::optional<std::size_t> position() const { return position_; }
  bool is_reliable() const { return is_reliable_; }
  bool has_order() const { return has_order_; }
  /// True if all layers outside the hidden one are known to be ordering layers, or if there is none.
  bool only_orders() const { return only_orders_; }
  bool orders_by_conversation() const { return support_.by_conversation; }
  /// True if a layer can give a message this order. Every stack offers the values that ask for no order.
  bool offers(MessageOrder order) const;
  /// The layers outside the hidden one that have not declared that they follow rules.
  const std::vector<std::string>& unaware_layers() const { return unaware_layers_; }

 private:
  void add_outer_layer(const std::string& layer);

  std::optional<std::size_t> position_;
  bool is_reliable_ = false;
  bool has_order_ = false;
  RuleSupport support_;
  bool only_orders_ = true;
  std::vector<std::string> unaware_layers_;
};

/// The names of the layers that offer this order.
std::vector<std::string> layers_offering(MessageOrder order);

/// Returns the position() of the stack if the resolved scenario has rules, and otherwise nothing.
std::optional<std::size_t> rule_layer_position(const Value& resolved, const std::vector<std::string>& stack);

using MakeRuleLayer = std::function<std::unique_ptr<Layer>(const Deployment&)>;
using RuleLayerPlanner = MakeRuleLayer (*)(const std::vector<MessageRule>& rules, const RuleStack& stack);

/// The delivery layers supply the hidden layer through this function, before main(). Returns true.
bool declare_rule_layer(RuleLayerPlanner planner);
/// Prepares the hidden layer for all agents of a group. Requires a rule_layer_position().
MakeRuleLayer plan_rule_layer(const Value& resolved, const std::vector<std::string>& stack);

}  // namespace conclave
