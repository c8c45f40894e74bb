// The constants of `network.transport: tcp` that the engine and the estimates share. They are those of Linux.
#pragma once

#include <chrono>
#include <cstdint>

#include "core/time.hpp"

namespace conclave {

/// Payload of a full segment: 1,500 bytes less the headers.
inline constexpr std::uint64_t kSegmentBytes = 1448;
/// The size of the headers of IPv4 and of TCP with timestamps.
inline constexpr std::uint64_t kSegmentHeaderBytes = 52;
/// The retransmission timeout exceeds the round-trip time by at least this.
inline constexpr Duration kRetransmissionMarginMin = std::chrono::milliseconds(200);

/// Returns the number of segments, which is at least 1, because an empty segment is sent too.
constexpr std::uint64_t segments_for(std::uint64_t bytes) {
  return bytes <= kSegmentBytes ? 1 : (bytes - 1) / kSegmentBytes + 1;
}

constexpr std::uint64_t with_segment_headers(std::uint64_t bytes) {
  return bytes + segments_for(bytes) * kSegmentHeaderBytes;
}

/// How much longer a transfer takes in slow start than with an unlimited window. `window` is the first window in
/// segments, at least 1, and `per_segment` the time of a full segment on the slowest link.
Duration slow_start_delay(std::uint64_t bytes, std::uint64_t window, Duration round_trip, Duration per_segment);

}  // namespace conclave
