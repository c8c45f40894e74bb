// Thin messages that bypass their connections; direct_sends.hpp gives the reason. Each condition here ensures that the
// copy reaches its receiver when, and in the order in which, a burst would.

#include <algorithm>
#include <utility>

#include "engine/tcp/transport.hpp"

namespace conclave {

namespace {

/// The offset that the message model must add to a copy's time, so that it arrives with its first segment, as a burst
/// does. Returns nothing if the receiver's link could have to wait for segments, because a direct copy keeps that link
/// busy until it is delivered.
std::optional<Duration> first_segment_offset(SerialisationRate up, SerialisationRate down, std::uint64_t bytes) {
  const std::uint64_t first = std::min(bytes, with_segment_headers(kSegmentBytes));
  if (up.of(first) == Duration::zero() || down.of(first) == Duration::zero()) return std::nullopt;
  if (down.of(bytes) - down.of(first) < up.of(bytes) - up.of(first)) return std::nullopt;
  return up.of(first) - slower(up, down).of(bytes);
}

/// The sum of (wait + k * turn) / copies, each rounded down, for k from 0 to copies - 1. It takes the steps of
/// Euclid's algorithm: the terms count the lattice points under a line, and the axes can be swapped.
Duration mean_wait_of_copies(Duration wait, Duration turn, std::int64_t copies) {
  std::int64_t sum = 0, terms = copies, divisor = copies, slope = turn.count(), offset = wait.count();
  while (terms > 0) {
    sum += terms * (terms - 1) / 2 * (slope / divisor) + terms * (offset / divisor);
    slope %= divisor;
    const std::int64_t height = slope * terms + offset % divisor;
    terms = height / divisor;
    offset = height % divisor;
    std::swap(slope, divisor);
  }
  return Duration(sum);
}

}  // namespace

bool TcpTransport::may_go_directly(const Outgoing& message) {
  if (!network_.allows_direct(message.from.id)) return false;
  if (message.datagram) return true;
  DirectSends& direct = network_.endpoint(message.from.id).direct;
  direct.forget_acknowledged(now_);
  return !direct.full() && !message.sampled && is_thin(simulation_.scenario.network, 0, message.payload);
}

template <class Visit>
void TcpTransport::each_direct_in_flight(const Agent& from, AgentId to, const TcpSocket* socket, Visit&& visit) const {
  const std::uint64_t adopted = socket ? socket->adopted : 0;
  network_.endpoint(from.id).direct.each_to(from.id, to, [&](const DirectSends::Copies& copies, Time head) {
    if (copies.number < adopted || copies.acknowledged <= now_) return;
    const std::uint32_t there = simulation_.destinations[index(to)].host;
    const Time acknowledged =
        head + simulation_.routes.latency(from.host, there) + simulation_.routes.latency(there, from.host);
    if (acknowledged > now_) visit(copies, acknowledged);
  });
}

TcpTransport::DirectFlight TcpTransport::direct_flight(const Agent& from, AgentId to, const TcpSocket* socket) const {
  DirectFlight flight;
  each_direct_in_flight(from, to, socket, [&](const DirectSends::Copies& copies, Time) {
    flight.segments += segments_for(copies.payload);
    flight.bytes += copies.payload;
  });
  return flight;
}

/// True if the message may bypass `socket`, which may be null. `segments` have already bypassed it and are in flight.
bool TcpTransport::may_bypass(const Outgoing& message, const TcpSocket* socket, std::uint64_t segments) const {
  if (!socket) return is_thin(simulation_.scenario.network, segments, message.payload);
  return socket->clear_at <= message.departure.id.departed && socket->connection.may_bypass(segments, message.payload);
}

/// True if a broadcast may bypass the sockets of all its receivers. If so, it records the bypass in each socket.
bool TcpTransport::bypass_range(const Outgoing& message) {
  const Agent& from = message.from;
  const AgentRange range = message.departure.to.as_range();
  TcpEndpoint& endpoint = network_.endpoint(from.id);
  std::uint64_t segments = 0;  // an upper bound on the direct segments in flight to any one receiver
  endpoint.direct.each([&](const DirectSends::Copies& copies) {
    if (copies.acknowledged > now_ && copies.last >= range.first && copies.first <= range[range.count - 1])
      segments += segments_for(copies.payload);
  });
  bool allowed = may_bypass(message, nullptr, segments);
  endpoint.sockets.each([&](AgentId peer, const TcpSocket& socket) {
    allowed = allowed && (!range.contains(peer) || may_bypass(message, &socket, segments));
  });
  if (!allowed) return false;
  endpoint.sockets.each([&](AgentId peer, TcpSocket& socket) {
    if (range.contains(peer))
      socket.connection.bypass(message.departure.id.departed, direct_flight(from, peer, &socket).segments);
  });
  return true;
}

bool TcpTransport::broadcast_directly(const Outgoing& message) {
  const Departure& departure = message.departure;
  const AgentRange range = departure.to.as_range();
  Agent& from = message.from;
  if (departure.to.is_one() || departure.to.as_list() || !network_.uniform_from(from, range)) return false;
  const Access& own = simulation_.routes.access[from.host];
  const std::optional<Duration> offset = first_segment_offset(own.up, own.down, departure.bytes);
  if (!offset || (!message.datagram && !bypass_range(message))) return false;
  const Time begins = std::max(departure.id.departed, from.uplink_free);
  const Duration turn = own.up.of(departure.bytes), waited = from.sending.waited;
  driver_.launch(from, {departure.id, departure.bytes, departure.to, departure.body, *offset});
  from.sending.waited = waited + mean_wait_of_copies(begins - departure.id.departed, turn, message.copies);
  if (message.datagram) return true;
  counters().segments += message.copies * segments_for(message.payload);
  const AgentId first = range[range.first == from.id ? 1 : 0];
  const Time head = begins + *offset + slower(own.up, own.down).of(departure.bytes);
  network_.endpoint(from.id).direct.add({departure.to, first, range[range.count - 1], departure.id.number,
                                         message.payload, head, turn,
                                         from.uplink_free + network_.longest_round_trip()});
  return true;
}

/// Sends one copy directly, or returns false if it needs its connection. `follows` is true if the message's previous
/// copy was sent directly.
bool TcpTransport::send_directly(const Outgoing& message, AgentId to, const TcpPath& path, bool follows) {
  const Departure& departure = message.departure;
  Agent& from = message.from;
  const RouteTable& routes = simulation_.routes;
  const Destination& there = simulation_.destinations[index(to)];
  if (path.local || !path.hops.empty() || path.pace != SerialisationRate::instant()) return false;
  if (!network_.allows_direct(to) || !routes.has_access_link(from.host) || !routes.has_access_link(there.host))
    return false;
  const SerialisationRate up = routes.access[from.host].up;
  const std::optional<Duration> offset = first_segment_offset(up, there.down, departure.bytes);
  if (!offset) return false;
  if (!message.datagram) {
    TcpEndpoint& endpoint = network_.endpoint(from.id);
    TcpSocket* socket = endpoint.sockets.find(to);
    const std::uint64_t segments = direct_flight(from, to, socket).segments;
    if (endpoint.direct.full() || !may_bypass(message, socket, segments)) return false;
    if (socket) socket->connection.bypass(departure.id.departed, segments);
    counters().segments += segments_for(message.payload);
    const Time head =
        std::max(departure.id.departed, from.uplink_free) + *offset + slower(up, there.down).of(departure.bytes);
    if (!follows)
      endpoint.direct.add(
          {departure.to, to, to, departure.id.number, message.payload, head, up.of(departure.bytes), {}});
    DirectSends::Copies& copies = endpoint.direct.latest();
    copies.last = to;
    copies.acknowledged = std::max(copies.acknowledged, head + path.round_trip());
  }
  const Duration waited = from.sending.waited;
  driver_.launch(from, {departure.id, departure.bytes, Recipients::one(to), departure.body, *offset});
  from.sending.waited = waited + (from.sending.waited - waited) / message.copies;
  return true;
}

/// Transfers the direct messages that are still in flight to the connection, before it sends the message `number`.
void TcpTransport::adopt_direct(const Agent& from, AgentId to, TcpSocket& socket, std::uint64_t number) {
  each_direct_in_flight(from, to, &socket, [&](const DirectSends::Copies& copies, Time acknowledged) {
    Burst burst{.from = from.id, .to = to, .number = ++network_.endpoint(from.id).bursts, .connection = socket.id};
    socket.connection.adopt(copies.payload, burst);
    const QueueEntry entry = tcp_entry(TcpEvent::acknowledgement, acknowledged, from.id, index(to), burst.number);
    driver_.post(entry, std::move(burst));
  });
  socket.adopted = number;
}

}  // namespace conclave
