// The note for a protocol whose own messages make a large group impractical to simulate. `validate` and `run` print it
// before the run, because such a run may never reach its summary.
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <string_view>

#include "core/derivation.hpp"

namespace conclave {

inline constexpr std::string_view kProtocolGrowth = "protocol_growth";

/// Receivers read all of these bytes, unlike a payload. So a round of this size takes about half a second of CPU time,
/// and a run has hundreds of rounds.
inline constexpr double kExpensiveRoundBytes = 1e9;

/// `step`, such as "each round", sends `bytes` among `agents`. `remedy` is a sentence without its full stop.
inline void note_protocol_growth(Derivation& derivation, std::string_view step, std::uint32_t agents, double bytes,
                                 std::string_view remedy) {
  constexpr double kGigabyte = 1e9, kLargestValue = 1e18;
  derivation.note(kProtocolGrowth, {},
                  fmt::format("sends about {:.0f} GB in {} among {} agents, so the run can be very slow or exhaust the "
                              "memory. {}",
                              bytes / kGigabyte, step, agents, remedy),
                  {{"agents", agents}, {"bytes", static_cast<std::uint64_t>(std::min(bytes, kLargestValue))}});
}

}  // namespace conclave
