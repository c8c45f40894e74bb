// The state that all workers of the windowed executor share. It is read-only during a window.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "simulator/engine/colocation.hpp"
#include "simulator/engine/platform/route_extremes.hpp"
#include "simulator/engine/pool.hpp"
#include "simulator/engine/simulation.hpp"
#include "simulator/engine/windowed/lane.hpp"

namespace conclave {

// An arrival key encodes the arrival of a broadcast in 64 bits. The upper 32 bits are the offset in the window. The
// next 3 are 0 if the copy arrives, and otherwise its DropReason plus 1. The lowest 29 are the broadcast's slot.
inline constexpr int kSlotBits = 29;
inline constexpr std::uint32_t kSlotMask = (1U << kSlotBits) - 1;

/// The earlier of two optional windows; nothing if both are absent.
inline std::optional<std::int64_t> sooner(std::optional<std::int64_t> a, std::optional<std::int64_t> b) {
  return !b || (a && *a < *b) ? a : b;
}

struct WindowState {
  Simulation& simulation;
  Duration lookahead;  ///< the length of a window
  bool crashes_lose_messages = false;
  Colocation colocation{simulation.topology};
  RouteExtremes extremes{simulation.topology};
  std::vector<Lane> lanes{};
  Pool<Broadcast> broadcasts{};
  std::vector<Notice> notices{};  ///< the index is the slot of the broadcast
  /// The time that each copy takes to leave, by the slot of the broadcast. This is also its feed, because copies
  /// travel singly if the sender's rate changes.
  std::vector<Duration> turns{};

  /// When the copy of a broadcast for this receiver begins to leave, if each copy takes `turn`.
  Time leaves(const Broadcast& broadcast, AgentId to, Duration turn) const {
    const std::uint32_t host = simulation.topology.destinations[index(broadcast.id.from)].host;
    return broadcast.first_leaves + colocation.turns_before(to, broadcast.to, host) * turn;
  }

  /// True if a message between two agents of one host can arrive in the window in which it was sent.
  bool interleaves_agents() const { return lookahead > simulation.topology.routes.smallest_latency; }

  /// The number of the window that contains `time`.
  std::int64_t window_of(Time time) const { return nanoseconds(time) / lookahead.count(); }
};

}  // namespace conclave
