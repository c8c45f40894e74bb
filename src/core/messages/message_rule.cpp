#include "core/messages/message_rule.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/estimate.hpp"
#include "core/roster.hpp"

namespace conclave {

namespace {

std::vector<MessageRule> read_message_rules(const Value* section) {
  if (!section) return {};
  Diagnostics reported_by_loader;
  return ParamType<std::vector<MessageRule>>::read(*section, reported_by_loader).value_or(std::vector<MessageRule>());
}

}  // namespace

const ParamTable& RuleCondition::params() {
  static const auto table =
      Params<RuleCondition>()
          .add("role", &RuleCondition::role, "the purpose of the message")
          .add("phase", &RuleCondition::phase, "its phase, such as `heartbeat`, or the `type` of a program's message")
          .add("view", &RuleCondition::view, "its view, round or term: `2`, `2..4`, `5..`, `[1, 3..7]`")
          .add("slot", &RuleCondition::slot, "its slot, height or log index, written like `view`")
          .add("fields", &RuleCondition::fields, "values of its fields or paths, such as `{ qos: 0 }`");
  return table;
}

const ParamTable& MessageRule::params() {
  static const auto table =
      Params<MessageRule>()
          .add("kinds", &MessageRule::kinds, "kinds of messages that the rule selects; all if not given")
          .add("when", &MessageRule::when, "conditions that a selected message must meet")
          .add("delivery", &MessageRule::delivery,
               "best_effort: the message skips all deduplicating, reliable and ordering layers; reliable: it passes "
               "them, even if a later rule would select it")
          .add("conversation", &MessageRule::conversation,
               "field or path, such as `what.job`, whose value names the message's conversation. Only the messages of "
               "one conversation wait for each other, and a message without a value has no order")
          .add("order", &MessageRule::order,
               "none: the message skips the ordering layers. The other orders need a layer that offers them")
          .add("id", &MessageRule::id,
               "field that names the message among those of its sender and conversation; it implies `order: partial`")
          .add("after", &MessageRule::after,
               "field with the `id` of an earlier message that must be delivered first, or with a list of them; it "
               "implies `order: partial`")
          .add("priority", &MessageRule::priority,
               "a higher one leaves the sender's host first; a message has that of the first rule that selects it and "
               "has "
               "this key, or else 0",
               {.most = 7});
  return table;
}

const Value* message_rules_section(const Value& resolved) {
  const Value* section = resolved.is_map() ? resolved.find("messages") : nullptr;
  return section && !section->items.empty() ? section : nullptr;
}

std::vector<MessageRule> message_rules_in(const Value& resolved) {
  return read_message_rules(message_rules_section(resolved));
}

std::vector<MessageRule> message_rules_of(const NetworkEstimate& estimate, const Group& group) {
  return read_message_rules(estimate.options(group.name, kMessageRulesOption));
}

bool has_best_effort_rule(const Value& resolved) {
  return std::ranges::any_of(message_rules_in(resolved), &MessageRule::is_best_effort);
}

std::string message_rule_path(std::size_t position) {
  return fmt::format("messages[{}]", position);
}

bool rules_ask_for(const NetworkEstimate& estimate, const Group& group, MessageOrder order) {
  return std::ranges::count(message_rules_of(estimate, group), order, &MessageRule::asked_order) > 0;
}

bool rules_name_conversations(const NetworkEstimate& estimate, const Group& group) {
  return std::ranges::any_of(message_rules_of(estimate, group),
                             [](const MessageRule& rule) { return rule.conversation.has_value(); });
}

}  // namespace conclave
