// The messages that carry the name by which the events of delivery refer to them.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "words/delivery/events.hpp"
#include "words/delivery/messages.hpp"

namespace conclave {

/// A message of the protocol `traffic`. It carries its own name and its ordering constraints.
struct TrafficItem : RecordOf<TrafficItem> {
  static constexpr std::string_view kName = "traffic_item";
  std::uint64_t life = 0;
  std::uint64_t number = 0;
  std::uint64_t content = 0;
  std::uint32_t conversation = 0;
  std::uint32_t key = 0;
  /// A message of the workload has generation 0, and an answer has one more than the message that it answers.
  std::uint32_t generation = 0;
  std::vector<MessageName> requires_before;
  Filler payload;
  static void fields(auto& self, auto& field) {
    field("life", self.life);
    field("number", self.number);
    field("content", self.content);
    field("conversation", self.conversation);
    field("key", self.key);
    field("generation", self.generation);
    field("requires", self.requires_before);
    field("payload", self.payload);
  }
};

/// A message of any protocol, named by the layer `witness`.
struct WitnessSeal : RecordOf<WitnessSeal> {
  static constexpr std::string_view kName = "witness_seal";
  std::uint64_t life = 0;
  std::uint64_t number = 0;
  std::uint64_t content = 0;
  RecordPtr body;
  static void fields(auto& self, auto& field) {
    field("life", self.life);
    field("number", self.number);
    field("content", self.content);
    field("body", self.body);
  }
};

/// What a rule of `messages` tells the delivery layers about one message.
struct RuleLabel {
  std::uint16_t rule = 0;  ///< the rule's position
  MessageOrder order = MessageOrder::of_stack;
  std::uint32_t conversation = 0;

  // Only the sender's layers read the remaining members, so they are not encoded.
  std::uint32_t key = 0;
  std::uint64_t number = 0;  ///< dependencies refer to the message by this number, which ascends for each sender
  /// The messages that must precede this one in partial order. Without a list, those are all earlier messages.
  std::optional<std::vector<MessageName>> dependencies{};
  static void fields(auto& self, auto& field) {
    field("rule", self.rule);
    field("order", self.order);
    field("conversation", self.conversation);
  }
};

/// A message that a rule has selected. The label is a structure, so a fault's `when.fields` never matches its members.
struct LabelledMessage : RecordOf<LabelledMessage> {
  static constexpr std::string_view kName = "labelled_message";
  RuleLabel label;
  RecordPtr body;
  static void fields(auto& self, auto& field) {
    field("label", self.label);
    field("body", self.body);
  }
};

}  // namespace conclave
