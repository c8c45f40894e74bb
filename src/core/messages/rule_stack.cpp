#include "core/messages/rule_stack.hpp"

#include <algorithm>

#include "core/assert.hpp"
#include "core/component_names.hpp"

namespace conclave {

namespace {

ComponentFacts<RuleSupport>& declared_rule_support() {
  static ComponentFacts<RuleSupport> by_layer;
  return by_layer;
}

RuleLayerPlanner& declared_rule_layer() {
  static RuleLayerPlanner planner = nullptr;
  return planner;
}

bool gives_order(const RuleSupport& support, MessageOrder order) {
  switch (order) {
    case MessageOrder::strict: return support.strict;
    case MessageOrder::causal: return support.causal;
    case MessageOrder::partial: return support.partial;
    default: return true;
  }
}

std::optional<std::size_t> hidden_layer_position(const std::vector<std::string>& stack) {
  std::size_t outside = 0;
  for (std::size_t i = 0; i + 1 < stack.size(); i++) {
    const StackRole role = traits_of(LayerKind::kName, stack[i]).stack.role;
    if (role != StackRole::undeclared && role != StackRole::dissemination) outside = i + 1;
  }

  const auto names_messages = [](const Traits& traits) { return traits.serves == "messages"; };
  for (std::size_t i = outside; i + 1 < stack.size(); i++)
    if (names_messages(traits_of(LayerKind::kName, stack[i]))) return i;

  if (outside == 0) return std::nullopt;
  return names_messages(traits_of(ProtocolKind::kName, stack.back())) ? stack.size() - 1 : outside;
}

}  // namespace

bool declare_rule_support(std::string_view layer, const RuleSupport& support) {
  declared_rule_support().replace(layer, support);
  return true;
}

RuleStack::RuleStack(const std::vector<std::string>& stack) : position_(hidden_layer_position(stack)) {
  for (std::size_t i = 0; i < position_.value_or(0); i++) add_outer_layer(stack[i]);
}

void RuleStack::add_outer_layer(const std::string& layer) {
  const StackRole role = traits_of(LayerKind::kName, layer).stack.role;
  is_reliable_ = is_reliable_ || role == StackRole::reliability;
  has_order_ = has_order_ || role == StackRole::order || role == StackRole::total_order;

  const RuleSupport* support = declared_rule_support().find(LayerKind::kName, layer);
  only_orders_ = only_orders_ && support && role == StackRole::order;
  if (!support) {
    unaware_layers_.push_back(layer);
    return;
  }

  support_ = {.strict = support_.strict || support->strict,
              .causal = support_.causal || support->causal,
              .partial = support_.partial || support->partial,
              .by_conversation = support_.by_conversation || support->by_conversation};
}

bool RuleStack::offers(MessageOrder order) const {
  return gives_order(support_, order);
}

std::vector<std::string> layers_offering(MessageOrder order) {
  std::vector<std::string> names;
  for (const std::string_view layer : declared_rule_support().names(LayerKind::kName))
    if (gives_order(*declared_rule_support().find(LayerKind::kName, layer), order)) names.emplace_back(layer);
  return names;
}

std::optional<std::size_t> rule_layer_position(const Value& resolved, const std::vector<std::string>& stack) {
  if (std::ranges::all_of(message_rules_in(resolved), &MessageRule::has_only_priority)) return std::nullopt;
  return hidden_layer_position(stack);
}

bool declare_rule_layer(RuleLayerPlanner planner) {
  declared_rule_layer() = planner;
  return true;
}

MakeRuleLayer plan_rule_layer(const Value& resolved, const std::vector<std::string>& stack) {
  CONCLAVE_ASSERT(declared_rule_layer() != nullptr);
  return declared_rule_layer()(message_rules_in(resolved), RuleStack(stack));
}

}  // namespace conclave
