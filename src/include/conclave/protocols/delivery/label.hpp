// What an ordering layer may know of a message: within which conversation its author wants order, or among which other
// messages. A message without a label belongs to conversation 0 and key 0, so that all of them are ordered.
//
// `traffic` labels its messages itself. For all protocols, the rules of the section `messages` do so.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "core/messages/rule_support.hpp"
#include "words/delivery/events.hpp"
#include "words/delivery/messages.hpp"
#include "words/delivery/named_messages.hpp"

namespace conclave {

class Derivation;
struct Deployment;

/// Conclave's own layers use LabelView instead.
struct MessageLabel {
  MessageName name;  ///< true name, which dependencies refer to
  std::uint32_t conversation = 0;
  std::uint32_t key = 0;
  std::vector<MessageName> requires_before;
};

/// The label of a message, from which it borrows.
struct LabelView {
  MessageOrder order = MessageOrder::of_stack;
  std::uint32_t conversation = 0;
  std::uint32_t key = 0;
  std::uint64_t number = 0;  ///< the number by which dependencies name the message; 0 if it has none
  /// The messages that must precede this one in partial order. Null stands for all earlier messages.
  const std::vector<MessageName>* dependencies = nullptr;
};

/// Finds a rule's label inside the envelopes of the layers that the message has skipped. Any other envelope hides the
/// label, because the layer that has made it may rely on all guarantees of the layers outside it.
inline const LabelledMessage* labelled_in(const Record& message) {
  const Record* part = &message;
  while (part && part->as<BulkEnvelope>()) part = part->enclosed();
  return part ? part->as<LabelledMessage>() : nullptr;
}

/// The label of a message that a layer is about to send.
inline LabelView label_of(const Record& message) {
  if (const auto* item = message.as<TrafficItem>())
    return {MessageOrder::of_stack, item->conversation, item->key, item->number, &item->requires_before};

  const LabelledMessage* labelled = labelled_in(message);
  if (!labelled) return {};
  const RuleLabel& label = labelled->label;
  return {label.order, label.conversation, label.key, label.number,
          label.dependencies ? &*label.dependencies : nullptr};
}

/// True if an ordering layer must pass the message on with send_in_bulk().
inline bool skips_order(const Record& message) {
  const LabelledMessage* labelled = labelled_in(message);
  return labelled && is_unordered(labelled->label.order);
}

/// True if every delivery layer must do so.
inline bool is_best_effort(const Record& message) {
  const LabelledMessage* labelled = labelled_in(message);
  return labelled && labelled->label.order == MessageOrder::best_effort;
}

/// A layer calls this if no rule gives it the labels that it needs. It adds a note unless the protocol labels messages
/// itself. `traffic_option` is the option that gives `traffic` several labels, or empty if it needs none. `consequence`
/// follows the layer's name in the note, and `rule` is an example of a rule that would help.
void note_unlabelled_messages(const Deployment& deployment, std::string_view traffic_option,
                              std::string_view consequence, std::string_view rule, Derivation& derivation);

/// The conversation in which a message was written, whatever has been wrapped around it; 0 if it has none.
std::uint32_t conversation_of(const Record& message);

/// Whether a layer that keeps an order has wrapped the message.
bool is_ordered(const Record& message);

/// True if the ordering layer that wrapped the message must learn of its delivery without delay.
bool needs_confirmation(const Record& message);

/// Whether it says no more than what has become of others.
bool is_declaration(const Record& message);

/// Stands for what is in the envelope: equal for equal messages.
std::uint64_t content_of(const DeliveryEnvelope& envelope);

}  // namespace conclave
