// The note for a protocol whose own messages make a large group impractical to simulate. `validate` and `run` print it
// before the run, because such a run may never reach its summary.
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <string_view>
#include <utility>

#include "core/derivation.hpp"

namespace conclave {

inline constexpr std::string_view kProtocolGrowth = "protocol_growth";

/// The `condition` of a step that only a disconnection would cause. A protocol does not know the faults of the network,
/// so the engine removes such a note if the scenario disconnects no agents.
inline constexpr std::string_view kAfterDisconnection = "disconnection";

/// Receivers read all of these bytes, unlike a payload. So a round of this size takes about half a second of CPU time,
/// and a run has hundreds of rounds.
inline constexpr double kExpensiveRoundBytes = 1e9;

/// `step`, such as "each round", sends `bytes` among `agents`. `remedy` is a sentence without its full stop.
inline void note_protocol_growth(Derivation& derivation, std::string_view step, std::uint32_t agents, double bytes,
                                 std::string_view remedy, std::string_view condition = {}) {
  constexpr double kGigabyte = 1e9, kLargestValue = 1e18;
  NamedValues values{{"agents", agents}, {"bytes", static_cast<std::uint64_t>(std::min(bytes, kLargestValue))}};
  if (!condition.empty()) values.emplace_back("condition", condition);
  derivation.note(kProtocolGrowth, {},
                  fmt::format("sends about {:.0f} GB in {} among {} agents, so the run can be very slow or exhaust the "
                              "memory. {}",
                              bytes / kGigabyte, step, agents, remedy),
                  std::move(values));
}

}  // namespace conclave
