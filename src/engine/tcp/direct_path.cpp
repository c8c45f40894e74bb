// Small messages that bypass their connections; direct_sends.hpp gives the reason.

#include <algorithm>
#include <utility>

#include "engine/tcp/transport.hpp"

namespace conclave {

bool TcpTransport::fits_direct(const Outgoing& message) {
  if (!network_.allows_direct()) return false;
  const std::uint64_t in_flight =
      network_.endpoint(message.from.id).direct.bytes_in_flight(message.departure.id.departed);
  return message.datagram ||
         in_flight + message.payload <= simulation_.scenario.network.initial_window * kSegmentBytes / 2;
}

/// True if a message that is sent now cannot overtake one of the connection.
bool TcpTransport::is_settled(const TcpSocket& socket, Time now, Duration latency) const {
  return socket.connection.idle() && socket.delivered_by < now + latency;
}

/// How long after its last bit has left the sender an idle downlink has passed a message, apart from the latency. The
/// message model lets it cut through; here the link stores and forwards each segment.
Duration TcpTransport::receiver_lag(const Agent& from, AgentId to, std::uint64_t bytes) const {
  const SerialisationRate up = simulation_.routes.access[from.host].up, down = simulation_.destinations[index(to)].down;
  return slower(up, down).of(bytes) - up.of(bytes) +
         faster(up, down).of(std::min(bytes, with_segment_headers(kSegmentBytes)));
}

/// The copy for this peer is at its link no later than the latency after this time.
Time TcpTransport::forwarded(const Agent& from, AgentId to, const DirectSends::Sent& sent) const {
  return sent.left + std::max(sent.forwarding, receiver_lag(from, to, with_segment_headers(sent.payload)));
}

bool TcpTransport::broadcast_directly(const Outgoing& message) {
  const Departure& departure = message.departure;
  Agent& from = message.from;
  if (departure.to.is_one() || departure.to.as_list() || !network_.uniform_from(from)) return false;
  TcpEndpoint& endpoint = network_.endpoint(from.id);
  const Time now = departure.id.departed;
  Duration forwarding = receiver_lag(from, from.id, departure.bytes);  // all downlinks are like its own
  if (!message.datagram) {
    bool settled = true;
    endpoint.sockets.each([&](AgentId peer, const TcpSocket& socket) {
      settled = settled && (!departure.to.as_range().contains(peer) || is_settled(socket, now, {}));
    });
    if (!settled) return false;
    const Time first_left =
        std::max(now, from.uplink_free) + simulation_.routes.access[from.host].up.of(departure.bytes);
    endpoint.direct.each([&](const DirectSends::Sent& earlier) {
      forwarding = std::max(forwarding, forwarded(from, from.id, earlier) - first_left);
    });
  }
  driver_.launch(from, {departure.id, departure.bytes, departure.to, departure.body, forwarding});
  if (message.datagram) return true;
  counters().segments += message.copies * segments_for(message.payload);
  endpoint.direct.add({departure.to, message.payload, from.uplink_free, forwarding,
                       from.uplink_free + forwarding + network_.longest_round_trip()});
  return true;
}

/// Returns the time from when the copy has left until it is acknowledged, or nothing if it needs its connection.
std::optional<Duration> TcpTransport::send_directly(const Outgoing& message, AgentId to, const TcpPath& path) {
  const Departure& departure = message.departure;
  Agent& from = message.from;
  const RouteTable& routes = simulation_.routes;
  Duration lag{}, forwarding{};
  if (!path.local) {
    const Destination& there = simulation_.destinations[index(to)];
    if (!path.hops.empty() || path.pace != SerialisationRate::instant()) return std::nullopt;
    if (!routes.has_access_link(from.host) || !routes.has_access_link(there.host)) return std::nullopt;
    const SerialisationRate up = routes.access[from.host].up;
    const Time now = departure.id.departed, begins = std::max(now, from.uplink_free);
    lag = receiver_lag(from, to, departure.bytes);
    Time passed = begins + up.of(departure.bytes) + lag;
    if (!message.datagram) {
      const TcpEndpoint& endpoint = network_.endpoint(from.id);
      const TcpSocket* socket = endpoint.sockets.find(to);
      if (socket && !is_settled(*socket, now, path.latency)) return std::nullopt;
      endpoint.direct.each_to(
          to, [&](const DirectSends::Sent& earlier) { passed = std::max(passed, forwarded(from, to, earlier)); });
    }
    forwarding = passed - begins - slower(up, there.down).of(departure.bytes);
  }
  const Duration waited = from.sending.waited;
  driver_.launch(from, {departure.id, departure.bytes, Recipients::one(to), departure.body, forwarding});
  from.sending.waited = waited + (from.sending.waited - waited) / message.copies;
  if (!message.datagram) counters().segments += segments_for(message.payload);
  return lag + path.round_trip();
}

/// Direct messages that are still in flight count against the window of an idle connection, and stay ahead of it.
void TcpTransport::adopt_direct(Agent& from, AgentId to, TcpSocket& socket, const TcpPath& path, Time now) {
  TcpEndpoint& endpoint = network_.endpoint(from.id);
  Burst burst{.from = from.id, .to = to, .connection = socket.id};
  endpoint.direct.each_to(to, [&](const DirectSends::Sent& sent) {
    const Time passed = forwarded(from, to, sent);
    if (passed + path.round_trip() <= now) return;
    burst.bytes += sent.payload;
    burst.sent = sent.left;
    socket.held_until = std::max(socket.held_until, passed);
  });
  if (burst.bytes == 0) return;
  burst.number = ++endpoint.bursts;
  burst.segments = burst.arrived = static_cast<std::uint16_t>(segments_for(burst.bytes));
  socket.connection.adopt(burst);
  const QueueEntry acknowledgement =
      tcp_entry(TcpEvent::acknowledgement, socket.held_until + path.round_trip(), from.id, index(to), burst.number);
  driver_.post(acknowledgement, std::move(burst));
}

}  // namespace conclave
