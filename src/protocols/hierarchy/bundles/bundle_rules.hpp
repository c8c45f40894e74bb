// When a hierarchy bundles its messages, and the times that follow. The layer, the timers and the forecasts share them.
#pragma once

#include <chrono>
#include <cmath>
#include <cstdint>

#include "core/estimate.hpp"
#include "protocols/hierarchy/structure.hpp"
#include "protocols/hierarchy/team/workforce.hpp"

namespace conclave {

/// True if inputs take time and the organisation can have managers below the root. After an `overload`, even a flat
/// one has them.
constexpr bool bundles_messages(StructureKind structure, Duration overload, Duration handling) {
  const bool starts_flat = structure == StructureKind::flat || structure == StructureKind::heft;
  return handling > Duration() && (!starts_flat || overload > Duration());
}

/// The least time between two bundles that a manager with so many subordinates gets from one of them. All bundles then
/// take at most half of its time.
inline Duration bundle_gap(std::uint64_t subordinates, Duration handling) {
  return repeated(handling, 2 * subordinates);
}

/// True if a transfer is so short that its receiver's processor, and not the link, limits the rate of such transfers.
inline bool is_mergeable(std::uint64_t bytes, Bandwidth link, Duration handling) {
  return handling > Duration() && link.bits_per_second > 0 && transfer_time(bytes, link) <= handling;
}

/// The number of consecutive members whose profiles one collector gathers in a group that bundles its messages. It is 0
/// if the electors can handle all profiles at once, or if no roll call would make up for a failed collector.
inline std::uint32_t profile_block(std::uint32_t members, Duration handling, Duration heartbeat) {
  constexpr std::uint32_t kDirectMembersMost = 64;
  constexpr Duration kDirectTimeMost = std::chrono::milliseconds(25);
  if (members <= kDirectMembersMost || repeated(handling, members) <= kDirectTimeMost || heartbeat == Duration())
    return 0;
  return static_cast<std::uint32_t>(std::ceil(std::sqrt(static_cast<double>(members))));
}

}  // namespace conclave
