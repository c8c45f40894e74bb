// Compares the messages that a protocol has wanted to send with those that have left a behaviour.
#pragma once

#include <span>

#include "core/outbox.hpp"

namespace conclave {

/// True for a Send or a Transfer.
bool is_message_effect(const Effect& effect);

/// True if the records have the same content and size.
bool same_content(const Record& one, const Record& other);

/// True if both lists give each receiver of `sender` the same messages in the same order. It does not matter how the
/// receivers are grouped into effects, and effects that are no messages are ignored.
bool same_messages(AgentId sender, std::span<const Effect> some, std::span<const Effect> others);

}  // namespace conclave
