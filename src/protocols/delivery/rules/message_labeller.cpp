#include "protocols/delivery/rules/message_labeller.hpp"

#include <algorithm>
#include <span>

#include "core/hash.hpp"

namespace conclave {

namespace {

/// If the ordering layers are all that the stack has, a message that skips them keeps no guarantee.
MessageOrder no_order_in(const RuleStack& stack) {
  return stack.has_order() && stack.only_orders() ? MessageOrder::best_effort : MessageOrder::none;
}

MessageOrder order_in_stack(const MessageRule& rule, const RuleStack& stack) {
  if (rule.is_best_effort()) return MessageOrder::best_effort;
  if (rule.order == MessageOrder::none) return no_order_in(stack);
  return stack.offers(rule.asked_order()) ? rule.asked_order() : MessageOrder::of_stack;
}

/// The number 0 and the flag `false` are values.
bool is_empty_content(const Value& content) {
  return content.text.empty() && content.items.empty() && content.entries.empty();
}

/// Unlike a table of the conversations, a hash survives a restart from disk. Two conversations with the same hash are
/// ordered together, which breaks no guarantee. Lane 0 belongs to the messages without a conversation.
std::uint32_t lane_of_conversation(const std::string& conversation) {
  return std::max(static_cast<std::uint32_t>(hash64(conversation)), std::uint32_t{1});
}

/// Returns a null value, and says so in the event, if the message lacks the field of this key.
Value read_rule_field(const StackRule& rule, const RecordPath& path, std::string_view key, const RecordPtr& message,
                      MessageSelected& event) {
  std::optional<Value> value = rule.selector.read(*message, path);
  if (value) return std::move(*value);

  event.missing.emplace_back(key);
  event.lacking = message;
  return {};
}

}  // namespace

StackRule::StackRule(const MessageRule& rule, const RuleStack& stack)
    : selector(rule),
      is_for_layers(!rule.has_only_priority()),
      order(order_in_stack(rule, stack)),
      without_conversation(no_order_in(stack)) {
  if (is_unordered(order)) return;

  if (order == MessageOrder::partial && rule.id) id.emplace(*rule.id);
  if (order == MessageOrder::partial && rule.after) after.emplace(*rule.after);
  if (rule.conversation && (stack.orders_by_conversation() || id || after)) conversation.emplace(*rule.conversation);
}

std::optional<std::string_view> StackRule::foreign_key(const Record& message) const {
  if (conversation && selector.passes_over(message, *conversation)) return "conversation";
  if (id && selector.passes_over(message, *id)) return "id";
  if (after && selector.passes_over(message, *after)) return "after";
  return std::nullopt;
}

std::optional<MessageLabeller::Labelling> MessageLabeller::label(const RecordPtr& message, MessageSubmitted* submitted,
                                                                 AgentId receiver) {
  const auto rule = std::ranges::find_if(*rules_, [&](const StackRule& each) {
    return each.is_for_layers && each.selector.selects(*message) && !each.foreign_key(*message);
  });
  if (rule == rules_->end()) {
    note_passed_over(message);
    return std::nullopt;
  }

  Labelling result;
  RuleLabel& label = result.label;
  label.rule = static_cast<std::uint16_t>(rule - rules_->begin());
  label.order = rule->order;
  label.number = ++last_number_;

  // A message of `traffic` keeps the parts of its own label that the rule does not replace.
  if (const auto* item = message->as<TrafficItem>()) {
    label.conversation = item->conversation;
    label.key = item->key;
    label.number = item->number;
    label.dependencies = item->requires_before;
  }
  choose_order(*rule, message, receiver, result, submitted);

  result.event.rule = label.rule;
  result.event.message = message->innermost().type->name;
  result.event.conversation = label.conversation;
  if (submitted) {
    submitted->rule = label.rule;
    submitted->order = label.order;
    submitted->conversation = label.conversation;
    submitted->key = label.key;
  }
  return result;
}

/// Requires a message that no rule has selected.
void MessageLabeller::note_passed_over(const RecordPtr& message) {
  const std::string_view kind = message->innermost().type->name;
  for (std::size_t position = 0; position < rules_->size(); position++) {
    const StackRule& rule = (*rules_)[position];
    if (!rule.is_for_layers || passed_over_.contains({position, kind}) || !rule.selector.selects(*message)) continue;

    passed_over_.emplace(position, kind);
    unreported_.push_back({.rule = static_cast<std::uint32_t>(position),
                           .message = std::string(kind),
                           .key = std::string(rule.foreign_key(*message).value_or("")),
                           .lacking = message});
  }
}

void MessageLabeller::choose_order(const StackRule& rule, const RecordPtr& message, AgentId receiver, Labelling& result,
                                   MessageSubmitted* submitted) {
  RuleLabel& label = result.label;
  std::string conversation;
  if (rule.conversation) {
    const Value value = read_rule_field(rule, *rule.conversation, "conversation", message, result.event);
    if (is_empty_content(value)) {
      label.order = rule.without_conversation;
      return;
    }
    conversation = content_text(value);
    label.conversation = lane_of_conversation(conversation);
  }

  if (rule.conversation || label.order != MessageOrder::of_stack) label.key = label.conversation;
  if (label.order == MessageOrder::partial && !label.dependencies) label.dependencies.emplace();
  if (rule.id || rule.after) link_dependencies(rule, message, receiver, conversation, result, submitted);
}

void MessageLabeller::link_dependencies(const StackRule& rule, const RecordPtr& message, AgentId receiver,
                                        const std::string& conversation, Labelling& result,
                                        MessageSubmitted* submitted) {
  std::vector<MessageName>& dependencies = result.label.dependencies.emplace();
  if (submitted) submitted->requires_before.clear();

  const Value after = rule.after ? read_rule_field(rule, *rule.after, "after", message, result.event) : Value();
  for (const Value& earlier :
       after.is_list() ? std::span<const Value>(after.items) : std::span<const Value>(&after, 1)) {
    if (is_empty_content(earlier)) continue;
    const auto known = named_.find({conversation, content_text(earlier)});
    if (known == named_.end()) {
      result.event.unknown.push_back(content_text(earlier));
      continue;
    }

    for (const auto& [to, names] : known->second) {
      if (receiver != kNobody && to != kNobody && to != receiver) continue;
      dependencies.push_back({self_, life_, names.for_layers});
      if (submitted && names.for_checkers != 0)
        submitted->requires_before.push_back({self_, submitted->life, names.for_checkers});
    }
  }

  // The message is entered last, so that it cannot depend on itself.
  const Value id = rule.id ? read_rule_field(rule, *rule.id, "id", message, result.event) : Value();
  if (!is_empty_content(id))
    named_[{conversation, content_text(id)}][receiver] = {result.label.number, submitted ? submitted->number : 0};
}

}  // namespace conclave
