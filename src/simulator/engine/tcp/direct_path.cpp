// Thin messages that bypass their connections; direct_sends.hpp gives the reason. Each condition here ensures that the
// copy reaches its receiver when, and in the order in which, a burst would.
//
// A connection takes about 450 bytes while it has unacknowledged data, and permanently once a burst was not thin.
// Avoiding that matters for all-to-all voting among thousands of agents.

#include <algorithm>
#include <utility>

#include "simulator/engine/tcp/segment_faults.hpp"
#include "simulator/engine/tcp/transport.hpp"

namespace conclave {

namespace {

/// The offset that the message model must add to a copy's time, so that it arrives with its first segment, as a burst
/// does. Returns nothing if the receiver's link could have to wait for segments, because a direct copy keeps that link
/// busy until it is delivered.
[[gnu::always_inline]] inline std::optional<Duration> first_segment_offset(SerialisationRate up, SerialisationRate down,
                                                                           std::uint64_t bytes) {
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
  const Time horizon = network_.horizon(message.from.id);
  if (horizon == kStartOfRun || network_.endpoint(message.from.id).may_lose_unsent) return false;
  if (message.datagram) return !simulation_.network.link_faults.any();

  TcpEndpoint& endpoint = network_.endpoint(message.from.id);
  endpoint.direct.forget_acknowledged(now_);
  endpoint.crossing.forget_acknowledged(now_);
  return now_ < horizon && !endpoint.direct.full() && !endpoint.has_stragglers && !message.sampled &&
         is_thin(simulation_.scenario.network, 0, message.payload);
}

/// True if so many copies would have left the sender, passed an idle receiver's link of the rate `down`, and been
/// acknowledged before the horizon.
bool TcpTransport::ends_before(Time horizon, const Outgoing& message, std::uint32_t copies, Duration round_trip,
                               SerialisationRate down) const {
  if (horizon == kNever) return true;

  const Departure& departure = message.departure;
  const Duration turn = simulation_.topology.routes.access[message.from.host].up.of(departure.bytes);
  const Time begins = std::max(departure.id.departed, message.from.uplink_free);
  return horizon - begins > repeated(turn, copies) + down.of(departure.bytes) + round_trip;
}

template <class Visit>
void TcpTransport::each_direct_in_flight(const Agent& from, AgentId to, Duration round_trip, const TcpSocket* socket,
                                         Visit&& visit) const {
  const auto unless_adopted = [&](const DirectSends::Copies& copies, Time acknowledged) {
    if (!socket || copies.number >= socket->adopted) visit(copies, acknowledged);
  };
  const TcpEndpoint& endpoint = network_.endpoint(from.id);
  // Only one of the logs has copies for this peer.
  endpoint.direct.each_in_flight(from.id, to, round_trip, now_, unless_adopted);
  endpoint.crossing.each_in_flight(from.id, to, round_trip, now_, unless_adopted);
}

TcpTransport::DirectFlight TcpTransport::direct_flight(const Agent& from, AgentId to, Duration round_trip,
                                                       const TcpSocket* socket) const {
  DirectFlight flight;
  each_direct_in_flight(from, to, round_trip, socket, [&](const DirectSends::Copies& copies, Time) {
    flight.segments += segments_for(copies.payload);
    flight.bytes += copies.payload;
  });
  return flight;
}

TcpTransport::DirectFlight TcpTransport::direct_flight(const Agent& from, AgentId to, const TcpSocket* socket) const {
  if (network_.horizon(from.id) == kStartOfRun || index(to) >= simulation_.topology.destinations.size()) return {};
  const RouteTable& routes = simulation_.topology.routes;
  const std::uint32_t there = simulation_.topology.destinations[index(to)].host;
  return direct_flight(from, to, routes.latency(from.host, there) + routes.latency(there, from.host), socket);
}

/// True if the message may bypass `socket`, which may be null. `segments` have already bypassed it and are in flight.
bool TcpTransport::may_bypass(const Outgoing& message, const TcpSocket* socket, std::uint64_t segments) const {
  if (!socket) return is_thin(simulation_.scenario.network, segments, message.payload);
  const TcpConnection& connection = socket->connection;
  if (!connection.may_bypass(segments, message.payload) || socket->clear_at > message.departure.id.departed)
    return false;
  // Link rules may still affect a burst in flight. A socket in its initial state ends with its next acknowledgement.
  return !network_.mirrors_sockets() || (connection.idle() && !connection.is_initial());
}

/// Where sockets are mirrored, a direct copy takes the numbers that its burst and a new socket would have, by advancing
/// `bursts`. Returns false instead if the copy needs its connection.
bool TcpTransport::take_numbers(const Outgoing& message, const DirectCopy& copy, std::uint64_t& bursts) const {
  const Departure& departure = message.departure;
  const SerialisationRate up = simulation_.topology.routes.access[message.from.host].up;
  const std::uint64_t first = std::min(departure.bytes, with_segment_headers(kSegmentBytes));
  const Time head = copy.leaves + up.of(first), left = copy.leaves + up.of(departure.bytes);
  const Time acknowledged = head + copy.round_trip;
  const bool socket_stays = left + simulation_.topology.destinations[index(copy.to)].down.of(first) > acknowledged;
  if (socket_stays || acknowledged - now_ >= simulation_.scenario.network.user_timeout) return false;

  const std::uint64_t number = bursts + (copy.socket || copy.follows_direct ? 1 : 2);
  const LinkFaults& faults = simulation_.network.link_faults;
  if (faults.acts_between(copy.leaves, acknowledged) &&
      !is_spared(faults, {*departure.body, departure.id.envelope(copy.to, copy.leaves, left), number,
                          static_cast<std::uint32_t>(segments_for(message.payload)), head + copy.latency}))
    return false;

  bursts = number;
  return true;
}

/// Does what take_numbers() does for all copies of a broadcast, or for none.
bool TcpTransport::take_numbers_of_range(const Outgoing& message) {
  const Agent& from = message.from;
  const RouteTable& routes = simulation_.topology.routes;
  TcpEndpoint& endpoint = network_.endpoint(from.id);
  const Duration turn = routes.access[from.host].up.of(message.departure.bytes);
  Time leaves = std::max(message.departure.id.departed, from.uplink_free);
  std::uint64_t bursts = endpoint.bursts;

  for (const AgentId to : message.departure.to.as_range()) {
    if (to == from.id) continue;
    const std::uint32_t there = simulation_.topology.destinations[index(to)].host;
    const Duration latency = routes.latency(from.host, there), round_trip = latency + routes.latency(there, from.host);
    const TcpSocket* socket = endpoint.sockets.find(to);
    const bool follows = !socket && direct_flight(from, to, round_trip, nullptr).segments > 0;
    if (!take_numbers(message, {to, socket, follows, leaves, latency, round_trip}, bursts)) return false;
    leaves += turn;
  }

  endpoint.bursts = bursts;
  return true;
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
  if (!allowed || (network_.mirrors_sockets() && !take_numbers_of_range(message))) return false;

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
  if (departure.to.is_one() || departure.to.as_list() || !network_.uniform_from(from)) return false;
  const Access& own = simulation_.topology.routes.access[from.host];
  const Time horizon = std::min(network_.horizon(from.id), network_.earliest_horizon(range));
  if (!ends_before(horizon, message, message.copies, network_.longest_round_trip(), own.down)) return false;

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
  const RouteTable& routes = simulation_.topology.routes;
  const Destination& there = simulation_.topology.destinations[index(to)];
  if (path.local || !path.hops.empty() || path.pace != SerialisationRate::instant()) return false;
  if (!routes.has_access_link(from.host) || !routes.has_access_link(there.host)) return false;
  const Time horizon = std::min(network_.horizon(from.id), network_.horizon(to));
  if (!ends_before(horizon, message, 1, path.round_trip(), there.down)) return false;

  const SerialisationRate up = routes.access[from.host].up;
  const std::optional<Duration> offset = first_segment_offset(up, there.down, departure.bytes);
  if (!offset || (!message.datagram && !bypass_one(message, to, path, follows))) return false;

  const Duration waited = from.sending.waited;
  driver_.launch(from, {departure.id, departure.bytes, Recipients::one(to), departure.body, *offset});
  from.sending.waited = waited + (from.sending.waited - waited) / message.copies;
  return true;
}

/// True if one copy may bypass its connection. If so, it records the bypass.
bool TcpTransport::bypass_one(const Outgoing& message, AgentId to, const TcpPath& path, bool follows) {
  const Departure& departure = message.departure;
  const Agent& from = message.from;
  TcpEndpoint& endpoint = network_.endpoint(from.id);
  TcpSocket* socket = endpoint.sockets.find(to);
  const std::uint64_t segments = direct_flight(from, to, path.round_trip(), socket).segments;
  if (endpoint.direct.full() || !may_bypass(message, socket, segments)) return false;

  const Time leaves = std::max(departure.id.departed, from.uplink_free);
  const DirectCopy copy{to, socket, segments > 0, leaves, path.latency, path.round_trip()};
  if (network_.mirrors_sockets() && !take_numbers(message, copy, endpoint.bursts)) return false;

  if (socket) socket->connection.bypass(departure.id.departed, segments);
  counters().segments += segments_for(message.payload);
  const SerialisationRate up = simulation_.topology.routes.access[from.host].up;
  const Time head = leaves + up.of(std::min(departure.bytes, with_segment_headers(kSegmentBytes)));

  // The copies that faults keep from this path would divide the message into many entries.
  if (network_.mirrors_sockets() && message.copies > 1) {
    endpoint.direct.list(departure, message.payload, to, head + path.round_trip());
    return true;
  }

  if (!follows)
    endpoint.direct.add({departure.to, to, to, departure.id.number, message.payload, head, up.of(departure.bytes), {}});
  DirectSends::Copies& copies = endpoint.direct.latest();
  copies.last = to;
  copies.acknowledged = std::max(copies.acknowledged, head + path.round_trip());
  return true;
}

/// Sends one copy of a broadcast over core links as a bypassing burst, or returns false if it needs its connection.
/// The time of its acknowledgement is not known yet, so neither link rules nor horizons could be asked about it.
bool TcpTransport::cross_directly(const Outgoing& message, AgentId to, const TcpPath& path) {
  if (path.hops.empty() || path.pace != SerialisationRate::instant() || message.datagram || message.copies == 1)
    return false;
  if (network_.mirrors_sockets() || network_.horizon(message.from.id) != kNever || network_.horizon(to) != kNever)
    return false;

  const Departure& departure = message.departure;
  const Time sent = departure.id.departed;
  Agent& from = message.from;
  TcpEndpoint& endpoint = network_.endpoint(from.id);
  TcpSocket* socket = endpoint.sockets.find(to);
  const std::uint64_t segments = direct_flight(from, to, path.round_trip(), socket).segments;
  if (endpoint.crossing.full() || sending_time(from) != sent || !may_bypass(message, socket, segments)) return false;

  if (socket) socket->connection.bypass(sent, segments);
  counters().segments += segments_for(message.payload);
  endpoint.crossing.list(departure, message.payload, to, kNever);

  Burst burst{.from = from.id, .to = to, .number = ++endpoint.bursts, .connection = Burst::kBypassing};
  burst.range.first = departure.id.number;
  burst.bytes = with_segment_headers(message.payload);
  burst.sent = burst.head = burst.tail = sent;
  burst.messages.push_back({.id = departure.id, .body = departure.body, .copies = message.copies});
  enter_uplink(from, std::move(burst), false);
  return true;
}

/// Transfers the direct messages that are still in flight to the connection, before it sends the message `number`.
void TcpTransport::adopt_direct(const Agent& from, AgentId to, const TcpPath& path, TcpSocket& socket,
                                std::uint64_t number) {
  TcpEndpoint& endpoint = network_.endpoint(from.id);
  each_direct_in_flight(from, to, path.round_trip(), &socket, [&](const DirectSends::Copies& copies, Time at) {
    if (!network_.mirrors_sockets()) endpoint.bursts++;  // otherwise it has taken a number already
    Burst burst{.from = from.id, .to = to, .number = endpoint.bursts, .connection = socket.id};
    socket.connection.adopt(now_, copies.payload, burst);
    if (at == kNever)
      endpoint.adopted_early.try_emplace({copies.number, to}, std::move(burst));
    else
      driver_.post(tcp_entry(TcpEvent::acknowledgement, at, from.id, index(to), endpoint.bursts), std::move(burst));
  });
  socket.adopted = number;
}

}  // namespace conclave
