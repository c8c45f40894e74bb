// How a broadcast becomes a batch (segment_batch.hpp). Its copies bypass their connections, so the conditions of
// direct_path.cpp apply to each of them. A copy that does not meet them leaves as a burst, in its turn.

#include <algorithm>
#include <utility>

#include "simulator/engine/tcp/transport.hpp"

namespace conclave {

namespace {

/// An upper bound on the segments of a log that are in flight to any one receiver.
std::uint64_t segments_in_flight_max(const DirectSends& log, Time now) {
  std::uint64_t segments = 0;
  log.each([&](const DirectSends::Copies& copies) {
    if (copies.in_flight(now)) segments += segments_for(copies.payload);
  });
  return segments;
}

}  // namespace

/// Requires may_go_directly().
bool TcpTransport::may_send_as_batch(const Outgoing& message) const {
  const Departure& departure = message.departure;
  const Agent& from = message.from;
  const RouteTable& routes = simulation_.topology.routes;
  if (!batches_ || routes.trunks.empty() || departure.to.is_one() || departure.to.as_list()) return false;
  if (message.datagram || message.payload > kSegmentBytes) return false;

  // As in cross_directly(), the times of the acknowledgements are not known yet.
  if (network_.mirrors_sockets() || network_.horizon(from.id) != kNever) return false;
  if (!network_.has_own_link(from.host) || routes.access[from.host].up.of(departure.bytes) == Duration::zero())
    return false;

  const TcpEndpoint& endpoint = network_.endpoint(from.id);
  return !endpoint.crossing.full() && endpoint.written_at == departure.id.departed &&
         endpoint.long_bursts.are_clear_at(departure.id.departed);
}

void TcpTransport::send_as_batch(const Outgoing& message) {
  const Departure& departure = message.departure;
  Agent& from = message.from;
  const TcpEndpoint& endpoint = network_.endpoint(from.id);
  const RouteTable& routes = simulation_.topology.routes;
  SegmentBatch batch{.id = departure.id,
                     .to = departure.to.as_range(),
                     .bytes = departure.bytes,
                     .body = departure.body,
                     .first_leaves = std::max(departure.id.departed, from.uplink_free),
                     .turn = routes.access[from.host].up.of(departure.bytes),
                     .number = endpoint.bursts + 1};

  const bool is_thin_for_all = may_bypass(
      message, nullptr,
      std::max(segments_in_flight_max(endpoint.direct, now_), segments_in_flight_max(endpoint.crossing, now_)));
  batch_zones_.resize(routes.zones);

  for (const AgentId to : batch.to) {
    if (to == from.id) continue;
    const BatchZone* zone = find_batch_zone(message, to, batch);
    if (zone && bypass_in_batch(message, to, is_thin_for_all)) {
      add_to_batch(message, to, *zone, batch);
    } else if (const TcpPath path = network_.path(from, to); !cross_directly(message, to, path)) {
      send_copy(message, to, path);
    }
  }
  batches_->push_back(std::move(batch));
}

/// Returns how the batch reaches this receiver, or null if its copy needs a burst. The first receiver of a zone adds
/// the route to the batch.
const TcpTransport::BatchZone* TcpTransport::find_batch_zone(const Outgoing& message, AgentId to, SegmentBatch& batch) {
  const Destination& there = simulation_.topology.destinations[index(to)];
  if (!network_.has_own_link(there.host) || there.down.of(batch.bytes) == Duration::zero()) return nullptr;
  if (network_.horizon(to) != kNever) return nullptr;

  BatchZone& zone = batch_zones_[there.zone];
  if (zone.from != batch.id.from || zone.message != batch.id.number) {
    const TcpPath path = network_.path(message.from, to);
    zone = {batch.id.from, batch.id.number, batch.routes.size(), {}, path.pace != SerialisationRate::instant()};
    if (!path.hops.empty()) zone.until_first_hop = network_.core().until_first_hop(message.from.host, there.host);

    Duration ahead = path.latency - there.down_latency - zone.until_first_hop;
    for (const CoreHop& hop : path.hops) ahead -= hop.after;
    batch.routes.push_back({path.hops, ahead, {}});
    batch.routes.back().copies.reserve(batch.to.count / simulation_.topology.routes.zones + 1);
  }
  return zone.is_paced ? nullptr : &zone;
}

/// True if the copy may bypass its connection. If so, it records the bypass in the socket.
bool TcpTransport::bypass_in_batch(const Outgoing& message, AgentId to, bool is_thin_for_all) {
  TcpSocket* socket = network_.endpoint(message.from.id).sockets.find(to);
  if (!socket && is_thin_for_all) return true;

  const std::uint64_t segments = direct_flight(message.from, to, socket).segments;
  if (!may_bypass(message, socket, segments)) return false;
  if (socket) socket->connection.bypass(message.departure.id.departed, segments);
  return true;
}

/// Gives a copy its turn on the sender's link, and enters it in the sender's log.
void TcpTransport::add_to_batch(const Outgoing& message, AgentId to, const BatchZone& zone, SegmentBatch& batch) {
  Agent& from = message.from;
  const Time sent = batch.id.departed, start = std::max(sent, from.uplink_free);
  const Time left = from.uplink_free = std::min(start + batch.turn, kFarFuture);
  from.sending.busy += batch.turn;
  simulation_.meters.note_uplink_wait(from, start - sent);
  note_wait(from, message.copies, sent, start);
  counters().segments++;

  TcpEndpoint& endpoint = network_.endpoint(from.id);
  SegmentBatch::Route& route = batch.routes[zone.route];
  const auto serial = static_cast<std::uint32_t>(++endpoint.bursts - batch.number);
  if (route.hops.empty()) {
    const RouteTable& routes = simulation_.topology.routes;
    const std::uint32_t there = simulation_.topology.destinations[index(to)].host;
    const Duration round_trip = routes.latency(from.host, there) + routes.latency(there, from.host);
    endpoint.direct.list(message.departure, message.payload, to, left + round_trip);
    route.copies.push_back({left, {}, to, serial});
  } else {
    endpoint.crossing.list(message.departure, message.payload, to, kNever);
    route.copies.push_back({left + zone.until_first_hop + route.hops.front().after, {}, to, serial});
  }
}

}  // namespace conclave
