// Compares the messages that a protocol has wanted to send with those that have left a behaviour.
#pragma once

#include <cstdint>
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

/// Returns the number of copies of the wanted message that are missing in `done`, or else that of its other copies if
/// there are more of them. It is 0 if and only if the messages are the same.
std::uint64_t changed_copies(AgentId sender, const Effect& wanted, std::span<const Effect> done);

}  // namespace conclave
