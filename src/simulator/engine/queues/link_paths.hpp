// Which links have a queue that several agents share, and in which order a parcel meets them.
//
//   the sender's own link ─► its host's card ─► trunks ─► fat pipes ─► the receiver's card ─► the receiver's own link
//
// An agent's own link has the rate of its host's access link and the limits of its `bandwidth` faults. If the host has
// several agents, or if its link is half-duplex, that link is also a card with a shared queue. Links forward from the
// first bit, so an idle route is no slower for having both.
//
// An access link is the first link of all of a host's routes, and of no other host's. If a host has none, or if the
// routes from its zone cross different links, as with `limiter_link`, all links of its routes are trunks. With more
// than 256 such hosts, routes are looked up on first use, which needs the exact executor.
#pragma once

#include <cstdint>

#include "simulator/engine/queues/parcel.hpp"
#include "simulator/engine/state/topology.hpp"

namespace conclave {

/// The values of LinkParcel::link that are no trunk.
inline constexpr std::uint32_t kAtFatPipe = UINT32_MAX - 1, kAtExit = UINT32_MAX;

/// Decides which trunks need a queue, and which hosts meet one. Requires the destinations and the changing links.
void find_shared_queues(Topology& topology);

/// Moves a parcel to the next queue on its route, or to kAtExit. Requires that the table has the route.
///
/// A queue's clock runs early where less than the lookahead is left of the route, so that the windowed executor can run
/// all shared queues after the agents of a window.
void move_to_next_queue(const Topology& topology, LinkParcel& parcel);

/// The trunks of the route between two agents, without the cards.
std::span<const std::uint32_t> trunks_between(const Topology& topology, AgentId from, AgentId to);
/// True if a fat pipe can be the slowest link of that route.
bool has_slow_fat_pipe(const Topology& topology, AgentId from, AgentId to);
/// True if the receiver's link is slower than the sender's, so that a short packet could overtake a longer one there.
bool has_slower_receiver(const Topology& topology, AgentId from, AgentId to);

/// Makes `position` the latency of the whole route and the `delay`, for a parcel that has passed all shared queues.
void move_to_receiver(const Topology& topology, LinkParcel& parcel);
/// Lets a parcel arrive no sooner than its receiver's link could carry it at the nominal rate.
void wait_for_slower_receiver(const Topology& topology, LinkParcel& parcel);

}  // namespace conclave
