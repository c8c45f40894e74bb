// Applies link rules and outages of links to segments and acknowledgements.
#pragma once

#include "simulator/engine/simulation.hpp"
#include "simulator/engine/tcp/connection.hpp"

namespace conclave {

struct BurstFate {
  SegmentLosses losses;
  Duration delay{};  ///< the delay of the first segment, because segments of one burst do not overtake each other
  FaultSources delayed_by{}, lost_to{};
};

/// Judges a burst that leaves its sender from `start` until its `tail`, and then needs `latency`.
BurstFate judge_burst(const Simulation& simulation, const TcpConnection& connection, const Burst& burst, Time start,
                      Duration latency);
/// Judges a burst's acknowledgement, which is lost only if those of all its segments are. They leave at the burst's
/// `head`.
Fate judge_acknowledgement(const Simulation& simulation, const Burst& burst, Duration latency);
/// A datagram is judged as a whole, like a message without a transport.
Fate judge_datagram(const Simulation& simulation, const Burst& burst, Time start, Duration latency);

/// True if the trunk is down at any time while a burst crosses it, or a fat pipe of the burst's route is.
bool is_cut_at_trunk(const Simulation& simulation, const Burst& burst, const Trunk& trunk, Time from, Time until);
/// True if a fat pipe of the burst's route is down at any time while the burst crosses the core.
bool is_cut_at_fat_pipe(const Topology& topology, const Burst& burst, Time from, Time until);

/// A thin message as the only content of a burst that has not been sent yet.
struct PlannedBurst {
  const Record& body;
  Envelope envelope;  ///< the envelope has the times of the whole burst
  std::uint64_t number;
  std::uint32_t segments;
  Time reaches;  ///< when the burst reaches the receiver, which then acknowledges it
};
/// True if no link rule would select one of the burst's segments or its acknowledgement.
bool is_spared(const LinkFaults& faults, const PlannedBurst& burst);

}  // namespace conclave
