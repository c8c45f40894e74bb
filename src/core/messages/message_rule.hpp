// One entry of the section `messages`, as the scenario writes it. The first rule that selects a message applies,
// and for its priority the first such rule that has one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/faults/moment.hpp"
#include "core/messages/rule_support.hpp"
#include "core/params.hpp"

namespace conclave {

enum class RuleDelivery : std::uint8_t { reliable, best_effort };

template <>
struct Choices<RuleDelivery> {
  static constexpr std::pair<RuleDelivery, std::string_view> kNames[] = {{RuleDelivery::reliable, "reliable"},
                                                                         {RuleDelivery::best_effort, "best_effort"}};
};

/// Each message is compared with the rules in turn, and its label has 16 bits for the rule's position.
inline constexpr std::size_t kMessageRulesMax = 1000;

/// The name under which NetworkEstimate::options() gives the section. No component can have it.
inline constexpr std::string_view kMessageRulesOption = "scenario.messages";

/// A rule counts no messages, so its `when` lacks the keys for ordinals.
struct RuleCondition : Moment {
  static const ParamTable& params();
};

struct MessageRule {
  std::optional<std::vector<std::string>> kinds;
  std::optional<RuleCondition> when;
  std::optional<RuleDelivery> delivery;
  std::optional<std::string> conversation;
  std::optional<MessageOrder> order;
  std::optional<std::string> id;
  std::optional<std::string> after;
  std::optional<std::uint32_t> priority;
  static const ParamTable& params();

  /// Such a rule needs no layer, and hides no later rule from the layers.
  bool has_only_priority() const { return priority && !delivery && !conversation && !order && !id && !after; }
  bool is_best_effort() const { return delivery == RuleDelivery::best_effort; }
  /// The order that the rule states, or else the one that `id` and `after` imply.
  MessageOrder asked_order() const {
    return order.value_or(id || after ? MessageOrder::partial : MessageOrder::of_stack);
  }
};

/// Returns the section of a resolved scenario, or null if it has no rules.
const Value* message_rules_section(const Value& resolved);
/// The rules of a resolved scenario.
std::vector<MessageRule> message_rules_in(const Value& resolved);
/// The same for a component, which knows the scenario only through its estimate.
std::vector<MessageRule> message_rules_of(const NetworkEstimate& estimate, const Group& group);

/// True if a rule of a resolved scenario exempts messages from retransmission.
bool has_best_effort_rule(const Value& resolved);

/// Returns a path such as `messages[2]`.
std::string message_rule_path(std::size_t position);

}  // namespace conclave
