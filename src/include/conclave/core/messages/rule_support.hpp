// How a delivery layer takes part in the rules of the section `messages`. A layer that reads the labels of messages
// (protocols/delivery/label.hpp) says so beside its registration:
//
//   const bool follows_rules = declare_rule_support("my_fifo", {.strict = true, .by_conversation = true});
//
// A run notes each layer without this declaration, because that layer may ignore a rule.
//
// To follow the rules, a layer reads each outgoing message's label with label_of(). If skips_order() or
// is_best_effort() exempts the message, the layer passes it on with send_in_bulk(), and opens the BulkEnvelope at the
// receiver.
#pragma once

#include <cstdint>
#include <string_view>

#include "core/choices.hpp"

namespace conclave {

class NetworkEstimate;
struct Group;

/// What a rule has chosen for one message.
enum class MessageOrder : std::uint8_t {
  of_stack,  ///< the message has the order that its stack gives to its conversation
  strict,
  causal,
  partial,
  none,         ///< the message skips the ordering layers
  best_effort,  ///< the message skips the ordering, reliable and deduplicating layers
};
template <>
struct Choices<MessageOrder> {
  static constexpr std::pair<MessageOrder, std::string_view> kNames[] = {{MessageOrder::strict, "strict"},
                                                                         {MessageOrder::causal, "causal"},
                                                                         {MessageOrder::partial, "partial"},
                                                                         {MessageOrder::none, "none"}};
  static constexpr std::pair<MessageOrder, std::string_view> kNamesWithoutOption[] = {
      {MessageOrder::of_stack, "of_stack"}, {MessageOrder::best_effort, "best_effort"}};
};

constexpr bool is_unordered(MessageOrder order) {
  return order == MessageOrder::none || order == MessageOrder::best_effort;
}

/// The orders that a layer can give to a message.
struct RuleSupport {
  bool strict = false;
  bool causal = false;
  bool partial = false;
  bool by_conversation = false;  ///< the layer orders the messages of each conversation independently
};

/// Call it before main(). Returns true.
bool declare_rule_support(std::string_view layer, const RuleSupport& support);

/// True if a rule for the group's messages states or implies this order.
bool rules_ask_for(const NetworkEstimate& estimate, const Group& group, MessageOrder order);
/// True if a rule for the group's messages has the key `conversation`.
bool rules_name_conversations(const NetworkEstimate& estimate, const Group& group);

}  // namespace conclave
