// What an ordering layer may know of a message: within which conversation its author wants order, or among which other
// messages. A message without a label belongs to conversation 0 and key 0, so that all of them are ordered.
#pragma once

#include <cstdint>
#include <vector>

#include "words/delivery/events.hpp"
#include "words/delivery/messages.hpp"
#include "words/delivery/named_messages.hpp"

namespace conclave {

struct MessageLabel {
  MessageName name;  ///< true name, which dependencies refer to
  std::uint32_t conversation = 0;
  std::uint32_t key = 0;
  std::vector<MessageName> requires_before;
};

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
