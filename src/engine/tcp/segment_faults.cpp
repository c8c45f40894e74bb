#include "engine/tcp/segment_faults.hpp"

#include <algorithm>

#include "engine/network/wire.hpp"

namespace conclave {

namespace {

constexpr std::uint32_t kFirstAcknowledgement = 64;

/// Addresses the random words of one transmission: segments count from 0, and their acknowledgements from 64.
std::uint64_t packet_key(AgentId from, std::uint64_t burst, std::uint32_t position) {
  return mix(Envelope::identify(from, burst)) + position;
}

std::optional<DropReason> lost_to_outage(const Simulation& simulation, AgentId from, AgentId to,
                                         const Passage& passage) {
  const Agent &sender = simulation.agents[index(from)], &receiver = simulation.agents[index(to)];
  if (!simulation.outages.any() || sender.host == receiver.host) return std::nullopt;
  return loss(simulation, sender, receiver, passage);
}

/// A rule that selects any message in a segment applies to the segment.
Fate judge_segment(const Simulation& simulation, const TcpConnection& connection, const Burst& burst,
                   std::uint32_t position, Time leaves, Time left) {
  const LinkFaults& faults = simulation.link_faults;
  const LinkFaults::Packet packet{packet_key(burst.from, burst.number, position), burst.retransmission};
  if (burst.range.size() == 0)
    return faults.judge(nullptr, {burst.from, burst.to, 0, burst.sent, leaves, left}, packet);

  const std::uint64_t first = burst.range.first + position * kSegmentBytes;
  Fate worst;
  connection.each_message_in({first, std::min(first + kSegmentBytes, burst.range.end)}, [&](const TcpMessage& message) {
    const Fate fate = faults.judge(message.body.get(), message.id.envelope(burst.to, leaves, left), packet);
    if (fate.lost || (!worst.lost && fate.delay > worst.delay)) worst.sources = fate.sources;
    worst.delay = std::max(worst.delay, fate.delay);
    if (fate.lost) worst.lost = fate.lost;
  });
  return worst;
}

}  // namespace

BurstFate judge_burst(const Simulation& simulation, const TcpConnection& connection, const Burst& burst, Time start,
                      Duration latency) {
  BurstFate fate{.losses = {.left = burst.tail}};
  const Passage passage{burst.sent, start, burst.tail, burst.tail + latency};
  if (const auto off = lost_to_outage(simulation, burst.from, burst.to, passage)) {
    fate.losses = {(std::uint64_t{1} << burst.segments) - 1, *off, burst.tail};
    return fate;
  }
  if (!simulation.link_faults.any()) return fate;

  const Duration each = (burst.tail - start) / burst.segments;
  for (std::uint32_t i = 0; i < burst.segments; i++) {
    const Fate own = judge_segment(simulation, connection, burst, i, start + each * i, start + each * (i + 1));
    if (i == 0) fate.delay = own.delay;
    if (i == 0 && !own.lost) fate.delayed_by = own.sources;
    if (!own.lost) continue;
    fate.lost_to = own.sources;
    fate.losses.mask |= std::uint64_t{1} << i;
    fate.losses.reason = *own.lost;
  }
  return fate;
}

Fate judge_acknowledgement(const Simulation& simulation, const Burst& burst, Duration latency) {
  const Passage passage{burst.head, burst.head, burst.head, burst.head + latency};
  Fate fate{.lost = lost_to_outage(simulation, burst.to, burst.from, passage)};
  if (fate.lost == DropReason::host_off) return {};  // the sender is to learn of the reset
  if (fate.lost || !simulation.link_faults.any()) return fate;

  for (std::uint32_t i = 0; i < burst.arrived; i++) {
    fate = simulation.link_faults.judge(nullptr, {burst.to, burst.from, 0, burst.head},
                                        {packet_key(burst.from, burst.number, kFirstAcknowledgement + i), false});
    if (!fate.lost) break;
  }
  return fate;
}

Fate judge_datagram(const Simulation& simulation, const Burst& burst, Time start, Duration latency) {
  const TcpMessage& message = burst.messages.front();
  Fate fate;
  if (simulation.link_faults.any())
    fate = simulation.link_faults.judge(*message.body, message.id.envelope(burst.to, start, burst.tail));
  const Passage passage{burst.sent, start, burst.tail, burst.tail + latency};
  if (const auto off = lost_to_outage(simulation, burst.from, burst.to, passage)) return {.lost = off};
  return fate;
}

bool is_spared(const LinkFaults& faults, const PlannedBurst& burst) {
  Envelope segment = burst.envelope;
  const Duration each = (segment.left - segment.leaves) / burst.segments;
  for (std::uint32_t i = 0; i < burst.segments; i++, segment.leaves += each) {
    segment.left = segment.leaves + each;
    if (!faults.spares(&burst.body, segment, packet_key(segment.from, burst.number, i))) return false;
  }
  return faults.spares(nullptr, {segment.to, segment.from, 0, burst.reaches},
                       packet_key(segment.from, burst.number, kFirstAcknowledgement));
}

}  // namespace conclave
