// What all workers of the windowed executor read within a window, and nobody writes.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "engine/colocation.hpp"
#include "engine/pool.hpp"
#include "engine/simulation.hpp"
#include "engine/windowed/lane.hpp"

namespace conclave {

// A key of 64 bits stands for the arrival of a broadcast: the offset in the window in its upper half, then why it is
// lost (0 if it is not, else its DropReason and 1), and the slot of the broadcast.
inline constexpr int kSlotBits = 29;
inline constexpr std::uint32_t kSlotMask = (1U << kSlotBits) - 1;

/// Of two windows that need not be.
inline std::optional<std::int64_t> sooner(std::optional<std::int64_t> a, std::optional<std::int64_t> b) {
  return !b || (a && *a < *b) ? a : b;
}

struct WindowState {
  Simulation& simulation;
  Duration lookahead;  ///< length of a window: the smallest latency
  Colocation colocation{simulation};
  std::vector<Lane> lanes{};
  Pool<Broadcast> broadcasts{};
  std::vector<Notice> notices{};  ///< by slot of the broadcast

  /// When the copy of a broadcast for this receiver begins to leave, if each copy takes `turn`.
  Time leaves(const Broadcast& broadcast, AgentId to, Duration turn) const {
    const std::uint32_t host = simulation.destinations[index(broadcast.id.from)].host;
    return broadcast.first_leaves + colocation.turns_before(to, broadcast.to, host) * turn;
  }

  /// The window's number at an instant.
  std::int64_t window_of(Time time) const { return nanoseconds(time) / lookahead.count(); }
};

}  // namespace conclave
