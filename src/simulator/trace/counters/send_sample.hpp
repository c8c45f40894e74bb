// A sample of the small messages, for observers that only add up traffic. If no other observer wants `sent`, the events
// outside the sample are not built. The sample depends on nothing but the message, so every executor has the same.
#pragma once

#include <cstdint>

#include "core/event.hpp"

namespace conclave {

/// How many messages this one stands for; 0 if it is not in the sample. `bytes` are those of all its copies.
/// An observer with Observer::small_bytes() may get the other messages too, so it must apply this itself.
constexpr std::uint64_t send_weight(AgentId sender, std::uint64_t message, std::uint64_t bytes,
                                    std::uint64_t small_bytes) {
  constexpr int kBits = 4;
  if (bytes >= small_bytes) return 1;
  // Multiples of two irrational numbers spread the sample evenly over each sender's messages, and over the senders.
  const std::uint64_t phase = message * 0x9e3779b97f4a7c15 + index(sender) * std::uint64_t{0x6a09e667f3bcc909};
  return phase >> (64 - kBits) == 0 ? 1 << kBits : 0;
}

}  // namespace conclave
