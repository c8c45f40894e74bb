// The priorities that the section `messages` gives. The engine selects for each message, so they need no layer.
#pragma once

#include <cstdint>
#include <memory>

#include "core/record.hpp"

namespace conclave {

struct Scenario;

class MessagePriorities {
 public:
  virtual ~MessagePriorities() = default;

  /// The priority of the first rule that has one and selects the message, or else 0. Thread-safe.
  virtual std::uint8_t of(const Record& message) const = 0;
};

/// Null if no rule has a priority above 0.
std::shared_ptr<const MessagePriorities> make_message_priorities(const Scenario& scenario);

}  // namespace conclave
