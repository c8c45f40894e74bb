// The limits that all links have in common.
#pragma once

#include <cstdint>

namespace conclave {

/// A message of at most this size on the wire is one packet. A larger one is a body followed by a packet of this size.
inline constexpr std::uint64_t kPacketBytes = 1500;

/// Messages have the priorities from 0 to one less than this.
inline constexpr std::uint8_t kPriorities = 8;

}  // namespace conclave
