#include "simulator/engine/tcp/transport.hpp"

#include <algorithm>
#include <set>
#include <stdexcept>
#include <utility>

#include "core/faults/fault_events.hpp"
#include "simulator/engine/agents/agent_process.hpp"
#include "simulator/engine/queues/message_priorities.hpp"

namespace conclave {

namespace {

bool travels_as_datagram(const Record& body) {
  const Record* enclosed = body.enclosed();
  return body.type->datagram || (enclosed && travels_as_datagram(*enclosed));
}

/// A thin stream fills its receiver's window too. Awaiting each of its messages would need state for every pair, so one
/// is awaited for each initial window of bytes, on average.
bool is_sampled(const NetworkSection& options, const CopyId& id, std::uint64_t payload) {
  return mix(Envelope::identify(id.from, id.number)) % initial_receive_window(options) < payload;
}

}  // namespace

std::uint64_t TcpTransport::bytes_on_wire(const Record& body, std::uint64_t payload) const {
  return travels_as_datagram(body) ? payload + simulation_.scenario.network.header.bytes
                                   : with_segment_headers(payload);
}

void TcpTransport::send(Time now, Agent& from, const Departure& departure, std::uint64_t payload) {
  now_ = now;
  const std::uint8_t priority = priority_of(*departure.body);
  const Outgoing message{.from = from,
                         .departure = departure,
                         .payload = std::max<std::uint64_t>(payload, 1),
                         .copies = departure.to.count(from.id),
                         .datagram = travels_as_datagram(*departure.body),
                         .sampled = is_sampled(simulation_.scenario.network, departure.id, payload),
                         .priority = priority,
                         .channel = priority};

  TcpEndpoint& endpoint = network_.endpoint(from.id);
  endpoint.written_at = std::max(endpoint.written_at, departure.id.departed);
  if (!message.datagram) counters().messages += message.copies;
  if (!message.datagram) endpoint.excess_loss.on_written(message.copies * segments_for(message.payload));
  // Rules that count messages must meet them in the order of sending.
  if (simulation_.network.link_faults.any())
    simulation_.network.link_faults.count(*departure.body, departure.id.envelope(from.id));

  // The routes decide whether the sender has an access link, so all must be known before the first copy enters it.
  if (simulation_.topology.routes.on_demand())
    departure.to.each(from.id, [&](AgentId to, std::uint32_t) { network_.path(from, to); });

  const bool direct = may_go_directly(message);
  if (direct && broadcast_directly(message)) return;
  if (direct && may_send_as_batch(message)) return send_as_batch(message);
  bool went_directly = false;
  departure.to.each(from.id, [&](AgentId to, std::uint32_t) {
    const TcpPath path = network_.path(from, to);
    went_directly = direct && send_directly(message, to, path, went_directly);
    if (!went_directly && !(direct && cross_directly(message, to, path))) send_copy(message, to, path);
  });
}

void TcpTransport::send_transfer(Time now, Agent& from, const Departure& departure) {
  now_ = now;
  TcpEndpoint& endpoint = network_.endpoint(from.id);
  const AgentId to = departure.to.only();

  // Like a pool, the pair uses its first free connection again.
  std::set<std::uint32_t> taken;
  for (const auto& [number, key] : endpoint.transfer_keys)
    if (peer_of(key) == to) taken.insert(channel_of(key));
  std::uint32_t channel = kPriorities;
  while (taken.contains(channel)) channel++;
  if (channel >= UINT32_MAX / agents_)
    throw std::length_error("a pair of agents has more transfers than TCP can tell apart");
  endpoint.transfer_keys.emplace(departure.id.number, key_of(to, channel));

  counters().messages++;
  endpoint.excess_loss.on_written(segments_for(departure.bytes));
  simulation_.network.link_faults.count(*departure.body, departure.id.envelope(from.id));
  const Outgoing transfer{.from = from,
                          .departure = departure,
                          .payload = departure.bytes,
                          .copies = 1,
                          .datagram = false,
                          .sampled = is_sampled(simulation_.scenario.network, departure.id, departure.bytes),
                          .priority = priority_of(*departure.body),
                          .channel = channel};
  send_copy(transfer, to, network_.path(from, to));
}

void TcpTransport::end_transfer(Time now, Agent& from, std::uint64_t number, bool has_arrived) {
  now_ = now;
  TcpEndpoint& endpoint = network_.endpoint(from.id);
  const AgentId key = endpoint.transfer_keys.extract(number).mapped();
  if (!has_arrived && endpoint.sockets.find(key)) close(from, key, DropReason::host_off, counters().reset);
}

std::uint8_t TcpTransport::priority_of(const Record& body) const {
  return simulation_.network.priorities ? simulation_.network.priorities->of(body) : 0;
}

void TcpTransport::receive_as_burst(Time now, Agent& to, const Carried& message, std::uint64_t bytes) {
  now_ = now;
  Burst burst{.from = message.id.from, .to = to.id, .bytes = bytes, .head = now, .tail = now, .departed = true};
  if (!travels_as_datagram(*message.body)) burst.connection = Burst::kBypassing;
  burst.messages.push_back({.id = message.id, .body = message.body});
  enter_downlink(to, std::move(burst));
}

void TcpTransport::handle(const QueueEntry& entry, Burst&& burst) {
  now_ = entry.time;
  Agent& agent = simulation_.agents[entry.agent];
  switch (tcp_event_of(entry)) {
    case TcpEvent::at_receiver: return enter_downlink(agent, std::move(burst));
    case TcpEvent::delivery: return on_delivery(agent, burst);
    case TcpEvent::acknowledgement: return on_acknowledgement(agent, burst);
    case TcpEvent::reset: return on_reset(agent, burst);
    case TcpEvent::abandoned: return on_abandoned(agent, burst);
    case TcpEvent::read: return on_read(agent, AgentId{entry.source}, entry.number);
    case TcpEvent::timer: return on_timer(agent, AgentId{entry.source});
    case TcpEvent::uplink_turn: return on_turn(agent, true);
    case TcpEvent::downlink_turn: return on_turn(agent, false);
    case TcpEvent::at_core:
    case TcpEvent::core_turn: throw std::logic_error("an event of a core link has reached an agent");
  }
}

void TcpTransport::report_read(Time now, const Agent& agent, const Carried& message) {
  now_ = now;
  report_read(agent, message.id, priority_of(*message.body));
}

void TcpTransport::report_read(const Agent& agent, const CopyId& message, std::uint32_t channel) {
  const Duration back =
      simulation_.topology.routes.latency(agent.host, simulation_.topology.destinations[index(message.from)].host);
  driver_.post(tcp_entry(TcpEvent::read, now_ + back, message.from, index(key_of(agent.id, channel)), message.number),
               {});
}

void TcpTransport::stop(Time now, Agent& agent) {
  now_ = now;
  TcpEndpoint& endpoint = network_.endpoint(agent.id);
  for (BurstQueue* queue : {&endpoint.uplink, &endpoint.downlink}) empty_queue(agent, *queue);
  close_all(agent);
}

void TcpTransport::lose_unsent(Time now, Agent& agent, Time at) {
  now_ = now;
  TcpEndpoint& endpoint = network_.endpoint(agent.id);
  endpoint.written_at = std::max(endpoint.written_at, at);
  network_.note_emptied(agent.id, at);
  empty_queue(agent, endpoint.uplink);
  if (!agent.process || !agent.process->spares_last_step()) return close_all(agent);

  // The last step still sends, so a connection that loses nothing keeps its window.
  std::vector<AgentId> keys;
  endpoint.sockets.each([&](AgentId key, const TcpSocket& socket) {
    if (!socket.connection.has_sent_all() || socket.left > at) keys.push_back(key);
  });
  for (const AgentId key : keys) close(agent, key, DropReason::host_off, counters().reset);
}

void TcpTransport::empty_queue(Agent& agent, BurstQueue& queue) {
  for (Burst& burst : queue.clear(now_)) {
    if (burst.departed) {
      burst.head = burst.tail = now_;
      receive(agent, std::move(burst), {now_});
    } else {
      deliver_later(agent, burst.to, std::move(burst.messages), DropReason::host_off);
    }
  }
}

void TcpTransport::close_all(Agent& agent) {
  const PeerTable<TcpSocket>& sockets = network_.endpoint(agent.id).sockets;
  while (!sockets.empty()) close(agent, sockets.first(), DropReason::host_off, counters().reset);
}

void TcpTransport::lose_unbuffered(Time now, Agent& agent, const FaultSources& crash) {
  now_ = now;
  const std::uint64_t first_spared = agent.process->spares_last_step() ? agent.process->first_spared : agent.messages;
  network_.endpoint(agent.id).sockets.each([&](AgentId key, TcpSocket& socket) {
    if (channel_of(key) >= kPriorities) return;  // The executor ends the transfers.
    std::vector<TcpMessage> lost = socket.connection.withdraw_unbuffered(first_spared);
    for (const TcpMessage& message : lost)
      simulation_.network.note_lost_to_crash(simulation_.meters, message.id, peer_of(key), crash);
    deliver_later(agent, peer_of(key), std::move(lost), DropReason::host_off);
  });
}

void TcpTransport::observe(Time now, Agent& agent, const Record& emitted) {
  const auto* fault = emitted.as<FaultInjected>();
  if (!fault || !is_process_restart(effect_of(fault->what))) return;

  now_ = now;
  TcpEndpoint& endpoint = network_.endpoint(agent.id);
  endpoint.restarted = now;
  endpoint.written_at = std::max(endpoint.written_at, now);
  if (endpoint.may_lose_unsent) {
    network_.note_emptied(agent.id, now);
    empty_queue(agent, endpoint.uplink);
    agent.empty_uplink(now);
  }
  close_all(agent);

  for (TcpSender& peer : endpoint.senders) {
    if (!std::exchange(peer.connected, false)) continue;
    const AgentId sender = peer_of(peer.id);
    Burst reset{.from = agent.id, .to = sender, .number = ++endpoint.bursts, .sent = now};
    reset.channel = channel_of(peer.id);
    const Time arrives = now + network_.path(agent, sender).latency;
    const QueueEntry entry = tcp_entry(TcpEvent::reset, arrives, sender, index(agent.id), reset.number);
    driver_.post(entry, std::move(reset));
  }
}

template <class Visit>
void TcpTransport::each_connection_to(AgentId peer, const Visit& visit) const {
  if (index(peer) >= agents_) return;
  const std::uint32_t channels = simulation_.network.priorities ? kPriorities : 1;
  for (std::uint32_t channel = 0; channel < channels; channel++) {
    const TcpSocket* socket = network_.endpoint(viewer_).sockets.find(key_of(peer, channel));
    if (socket && now_ < socket->reset_at) visit(socket->connection);
  }
}

std::uint64_t TcpTransport::unsent_bytes(AgentId peer) const {
  std::uint64_t bytes = 0;
  each_connection_to(peer, [&](const TcpConnection& connection) { bytes += connection.unsent_bytes(); });
  return bytes;
}

std::uint64_t TcpTransport::unacknowledged_bytes(AgentId peer) const {
  const TcpSocket* socket = network_.endpoint(viewer_).sockets.find(peer);
  std::uint64_t bytes = peer == viewer_ ? 0 : direct_flight(simulation_.agents[viewer_], peer, socket).bytes;
  each_connection_to(peer, [&](const TcpConnection& connection) { bytes += connection.unacknowledged_bytes(); });
  return bytes;
}

double TcpTransport::excess_loss() const {
  return network_.endpoint(viewer_).excess_loss.share(now_);
}

Duration TcpTransport::window_wait(AgentId peer) const {
  const std::uint64_t bytes = unsent_bytes(peer);
  if (bytes == 0) return {};
  const SerialisationRate rate =
      simulation_.network.fastest_sending_rate(simulation_.topology, simulation_.agents[viewer_]).at(now_).rate;
  Duration wait = rate.of(bytes);
  each_connection_to(peer, [&](const TcpConnection& connection) {
    if (connection.unsent_bytes() > 0) wait = std::max(wait, connection.window_wait(now_));
  });
  return wait;
}

}  // namespace conclave
