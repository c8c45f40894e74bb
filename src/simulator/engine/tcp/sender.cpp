// The sender's side: sockets, their timers, and the departure of bursts.

#include <algorithm>
#include <span>
#include <utility>
#include <vector>

#include "core/assert.hpp"
#include "simulator/engine/steps/step_recorder.hpp"
#include "simulator/engine/tcp/segment_faults.hpp"
#include "simulator/engine/tcp/transport.hpp"

namespace conclave {

namespace {

/// The index of the outage of an agent's host that is in progress at a time or comes next, and when it begins.
std::pair<std::uint32_t, Time> next_outage(const Topology& topology, AgentId id, Time at) {
  const OutageList& outages = topology.outages.of_host(topology.destinations[index(id)].host);
  const Outage* next = first_ending_after(outages, at);
  if (!next) return {static_cast<std::uint32_t>(outages.size()), kNever};
  return {static_cast<std::uint32_t>(next - outages.data()), next->from};
}

bool traces_delays(const Simulation& simulation) {
  return simulation.network.link_faults.any() && simulation.meters.stream.wants(EventKind::delivered);
}

/// The rate over time at which the fat pipes of a route carry one connection.
class Pace {
 public:
  /// Borrows the simulation, the path and the rates of the route's changing links. `best` is the rate of its core.
  Pace(const Simulation& simulation, const TcpPath& path, std::span<const LinkRate> profiles, SerialisationRate best)
      : simulation_(simulation), path_(path), profiles_(profiles), best_(best) {}

  /// How long bytes take that begin to cross at this time. They continue at each new rate.
  Duration crossing(std::uint64_t bytes, Time begins) const {
    LinkRate::Period period = at(begins);
    Time ends = begins + period.rate.of(bytes);
    if (bytes >= LinkRate::kIndivisibleBytes) return ends - begins;

    std::uint64_t parts = bytes * SerialisationRate::kPartsOfByte;
    for (Time time = begins; ends > period.until;) {
      parts -= std::min(parts, period.rate.parts_in(period.until - time));
      time = period.until;
      const SerialisationRate before = std::exchange(period, at(time)).rate;
      if (period.rate != before) ends = time + period.rate.of_parts(parts);
    }
    return ends - begins;
  }

 private:
  LinkRate::Period at(Time time) const {
    LinkRate::Period slowest{SerialisationRate::instant(), kNever};
    for (const LinkRate& profile : profiles_) {
      const LinkRate::Period period = profile.at(time);
      slowest = {slower(slowest.rate, period.rate), std::min(slowest.until, period.until)};
    }

    // A shared link applies its profile in its own queue, so only a fat pipe sets the pace.
    SerialisationRate applied = best_;
    const Topology& topology = simulation_.topology;
    for (const CoreHop& hop : path_.hops)
      if (hop.trunk < CoreHop::kReceiversCard)
        applied = slower(applied, topology.changing_links.rate_of(topology.routes.trunks[hop.trunk]).at(time).rate);
    return {slower(applied, slowest.rate) == applied ? path_.pace : slowest.rate, slowest.until};
  }

  const Simulation& simulation_;
  const TcpPath& path_;
  std::span<const LinkRate> profiles_;
  SerialisationRate best_;
};

}  // namespace

void TcpTransport::send_copy(const Outgoing& message, AgentId to, const TcpPath& path) {
  Agent& from = message.from;
  const Time now = message.departure.id.departed;
  TcpMessage copy{.id = message.departure.id, .body = message.departure.body, .copies = message.copies};
  if (to == from.id) return deliver_later(from, to, {std::move(copy)}, std::nullopt);

  if (message.datagram) {
    Burst burst{.from = from.id, .to = to, .number = ++network_.endpoint(from.id).bursts};
    burst.bytes = message.departure.bytes;
    burst.channel = burst.priority = message.priority;
    burst.sent = burst.head = burst.tail = now;
    burst.sparse = message.payload <= kSegmentBytes;
    burst.segments = burst.sparse ? 1 : 2;  // the count matters only to fair queues
    burst.messages.push_back(std::move(copy));
    return enter_uplink(from, std::move(burst), path.local);
  }

  const OutageList& outages = simulation_.topology.outages.of_host(simulation_.topology.destinations[index(to)].host);
  const bool meets_outage = !outages.empty() && outages.front().from <= now + path.latency;
  if (meets_outage && message.channel == 0) adopt_before_outage(from, to, path, copy.id.number);

  const AgentId key = key_of(to, message.channel);
  TcpSocket* socket = open(from, key, path, now);
  if (!socket) return deliver_later(from, to, {std::move(copy)}, DropReason::host_off);
  if (!meets_outage && message.channel == 0) adopt_direct(from, to, path, *socket, copy.id.number);
  socket->priority = message.priority;
  copy.awaited = message.sampled;
  socket->connection.write(now, std::move(copy), message.payload);
  pump(from, key, *socket, path.local);
}

/// Finds or opens a socket. Returns null if it has none and the receiver's host will be down when the first
/// bytes arrive.
TcpSocket* TcpTransport::open(Agent& from, AgentId key, const TcpPath& path, Time now) {
  const AgentId to = peer_of(key);
  TcpEndpoint& endpoint = network_.endpoint(from.id);
  if (TcpSocket* known = find_live(from, key, now)) return known;

  const auto [outages, goes_down] = next_outage(simulation_.topology, to, now + path.latency);
  if (goes_down <= now + path.latency) return nullptr;

  // A direct message in flight may have taken the number of the first socket already (see take_numbers).
  if (!network_.mirrors_sockets() || outages > 0 || key != to ||
      direct_flight(from, to, path.round_trip(), nullptr).segments == 0)
    endpoint.bursts++;
  TcpSocket socket{TcpConnection(simulation_.scenario.network, path.round_trip()), endpoint.bursts, outages,
                   goes_down == kNever ? kNever : goes_down + path.back, now};
  return &endpoint.sockets.add(key, std::move(socket));
}

/// Gives the direct messages in flight to `to` the socket that their bursts would have opened. The message `number`
/// arrives too late to open it, because the receiver's host has gone down by then.
void TcpTransport::adopt_before_outage(Agent& from, AgentId to, const TcpPath& path, std::uint64_t number) {
  TcpEndpoint& endpoint = network_.endpoint(from.id);
  if (direct_flight(from, to, path.round_trip(), nullptr).segments == 0) return;
  if (!endpoint.adopted_before_outage.insert(to).second) return;

  // These messages are acknowledged before the outage, so it is not too late for a socket that opens at the run's
  // start.
  TcpSocket* socket = open(from, to, path, kStartOfRun);
  CONCLAVE_ASSERT(socket != nullptr);
  adopt_direct(from, to, path, *socket, number);
}

/// Returns the socket, or null if there is none. A socket that the receiver has reset is closed instead.
TcpSocket* TcpTransport::find_live(Agent& from, AgentId key, Time now) {
  TcpSocket* socket = network_.endpoint(from.id).sockets.find(key);
  if (!socket || now < socket->reset_at) return socket;
  close(from, key, DropReason::host_off, counters().reset);
  return nullptr;
}

void TcpTransport::close(Agent& from, AgentId key, DropReason reason, std::uint64_t& counter) {
  const AgentId to = peer_of(key);
  PeerTable<TcpSocket>& sockets = network_.endpoint(from.id).sockets;
  TcpConnection& connection = sockets.find(key)->connection;
  if (!connection.idle()) counter++;

  std::vector<TcpMessage> lost = connection.abandon();
  if (traces_delays(simulation_))
    for (const TcpMessage& message : lost)
      network_.note_fate(message.id, to, {.lost = reason, .sources = sockets.find(key)->lost_to});
  deliver_later(from, to, std::move(lost), reason);
  if (connection.was_cut()) report_abandoned(from, to, sockets.find(key)->id, reason);
  sockets.erase(key);
}

/// Lets the receiver drop the messages that wait behind a gap in a closed connection.
void TcpTransport::report_abandoned(Agent& from, AgentId to, std::uint64_t connection, DropReason reason) {
  Burst report{.from = from.id, .to = to, .number = ++network_.endpoint(from.id).bursts, .connection = connection};
  report.lost = reason;

  const Time at = sending_time(from) + network_.path(from, to).latency;
  const QueueEntry entry = tcp_entry(TcpEvent::abandoned, at, to, index(from.id), report.number);
  driver_.post(entry, std::move(report));
}

/// Schedules messages that use no link: those to the sender itself, and those that are dropped at the sender. The
/// receiver records the drop after the latency.
void TcpTransport::deliver_later(Agent& from, AgentId to, std::vector<TcpMessage> messages,
                                 std::optional<DropReason> lost) {
  if (messages.empty()) return;
  Burst burst{.from = from.id, .to = to, .number = ++network_.endpoint(from.id).bursts};
  burst.receiver_outages = from.outage;  // it is read only if the sender is the receiver
  burst.lost = lost;
  burst.messages = std::move(messages);

  const Time at = sending_time(from) + network_.path(from, to).latency;
  const QueueEntry delivery = tcp_entry(TcpEvent::delivery, at, to, index(from.id), burst.number);
  driver_.post(delivery, std::move(burst));
}

/// Sends as many bursts as the windows allow, and arms the socket's timer.
void TcpTransport::pump(Agent& from, AgentId key, TcpSocket& socket, bool local) {
  TcpEndpoint& endpoint = network_.endpoint(from.id);
  for (;;) {
    Burst burst{.from = from.id, .to = peer_of(key), .number = endpoint.bursts + 1, .connection = socket.id};
    if (!socket.connection.fill(sending_time(from), burst)) break;
    endpoint.bursts++;
    burst.receiver_outages = socket.receiver_outages;
    burst.channel = channel_of(key);
    burst.priority = socket.priority;
    enter_uplink(from, std::move(burst), local);
  }
  arm(from, key, socket);
}

void TcpTransport::arm(const Agent& from, AgentId key, TcpSocket& socket) {
  const Time deadline = socket.connection.deadline();
  if (deadline == kNever) return;

  const QueueEntry timer =
      tcp_entry(TcpEvent::timer, std::max(now_, std::min(deadline, socket.reset_at)), from.id, index(key));
  if (socket.timer_queued <= timer.time) return;  // that event will arm it again
  socket.timer_queued = timer.time;
  driver_.remind(timer);
}

void TcpTransport::on_acknowledgement(Agent& from, const Burst& burst) {
  const AgentId key = key_of(burst.to, burst.channel);
  TcpSocket* found = find_live(from, key, now_);
  if (!found || found->id != burst.connection) {
    if (burst.is_cut) report_abandoned(from, burst.to, burst.connection, DropReason::link_off);
    return;
  }

  if (burst.is_cut) {
    found->connection.note_cut(burst);
    found->lost_to = {};
  } else {
    if (burst.retransmission && !burst.lost) network_.endpoint(from.id).excess_loss.on_repaired(burst.arrived);
    found->connection.acknowledge(now_, burst);
  }
  continue_or_forget(from, key, *found);
}

void TcpTransport::on_read(Agent& from, AgentId key, std::uint64_t number) {
  TcpSocket* found = find_live(from, key, now_);
  if (!found) return;
  found->connection.note_read(now_, number);
  continue_or_forget(from, key, *found);
}

void TcpTransport::continue_or_forget(Agent& from, AgentId key, TcpSocket& socket) {
  pump(from, key, socket, is_local(from, peer_of(key)));
  if (socket.connection.is_initial() && socket.clear_at <= now_) network_.endpoint(from.id).sockets.erase(key);
}

void TcpTransport::on_timer(Agent& from, AgentId key) {
  TcpSocket* found = find_live(from, key, now_);
  if (!found || found->timer_queued != now_) return;
  TcpSocket& socket = *found;
  socket.timer_queued = kNever;

  if (socket.connection.deadline() <= now_ && !socket.connection.expire(now_, counters())) {
    network_.endpoint(from.id).has_stragglers = true;
    return close(from, key, socket.connection.last_loss(), counters().broken);
  }
  pump(from, key, socket, is_local(from, peer_of(key)));
}

/// Closes the connection if it was opened before the peer's process restarted, which was at `reset.sent`.
void TcpTransport::on_reset(Agent& from, const Burst& reset) {
  const AgentId key = key_of(reset.from, reset.channel);
  const TcpSocket* found = find_live(from, key, now_);
  if (found && found->opened < reset.sent) close(from, key, DropReason::host_off, counters().reset);
}

/// Applies the link faults to a burst that began to leave at `start`, and sends its surviving segments on.
void TcpTransport::depart(Agent& from, Burst&& burst, Time start) {
  const AgentId to = burst.to;
  const TcpPath path = network_.path(from, to);
  burst.departed = true;
  burst.left = burst.tail;

  if (burst.connection == Burst::kDatagram) return depart_datagram(from, std::move(burst), start, path);
  if (burst.connection == Burst::kBypassing) {
    note_wait(from, burst.messages.front().copies, burst.sent, start);
    Time never_held{};
    return set_out(from, std::move(burst), path, {}, never_held);
  }

  const AgentId key = key_of(to, burst.channel);
  TcpSocket* found = network_.endpoint(from.id).sockets.find(key);
  if (!found || found->id != burst.connection) return;  // closed while the burst waited
  TcpSocket& socket = *found;
  const BurstFate fate = judge_burst(simulation_, socket.connection, burst, start, path.latency);
  socket.connection.depart(burst, fate.losses, counters());

  if (fate.losses.mask != 0) {
    socket.lost_to = fate.lost_to;
    arm(from, key, socket);
  }
  if (fate.losses.mask != 0 && fate.losses.reason == DropReason::loss &&
      !simulation_.network.link_faults.is_usual_loss(fate.lost_to))
    network_.endpoint(from.id).excess_loss.on_lost(now_, std::uint64_t{burst.segments} - burst.arrived);

  socket.left = burst.left;
  socket.clear_at = burst.tail + simulation_.topology.destinations[index(to)].down.of(burst.first_segment_bytes());
  const bool delayed = fate.delay > Duration::zero() || socket.held_until > burst.head;
  if (delayed && simulation_.network.link_faults.any() && socket.clear_at > burst.head + path.round_trip())
    network_.endpoint(from.id).has_stragglers = true;  // the burst is still arriving when it is acknowledged

  for (const TcpMessage& message : burst.messages) {
    note_wait(from, message.copies, burst.sent, start);
    if (StepRecorder* recorder = simulation_.meters.step_recorder)
      recorder->note_tcp_copy(
          from, to, message,
          {burst.sent, start, burst.sent - message.released, socket.lost_to, fate.delay, fate.delayed_by});
    const Duration held_back = fate.delay + (burst.sent - message.released);
    if (held_back > Duration::zero() && traces_delays(simulation_))
      network_.note_fate(message.id, to,
                         {.delay = held_back, .sources = held_back > fate.delay ? socket.lost_to : fate.delayed_by});
  }
  if (burst.arrived > 0) set_out(from, std::move(burst), path, fate.delay, socket.held_until);
}

void TcpTransport::depart_datagram(Agent& from, Burst&& burst, Time start, const TcpPath& path) {
  const Fate fate = judge_datagram(simulation_, burst, start, path.latency);
  note_wait(from, burst.messages.front().copies, burst.sent, start);
  metrics_.messages_duplicated += fate.copies;
  burst.lost = fate.lost;
  if (StepRecorder* recorder = simulation_.meters.step_recorder; recorder && fate.delay > Duration::zero())
    recorder->note_tcp_copy(from, burst.to, burst.messages.front(),
                            {.released = burst.sent, .leaves = start, .delay = fate.delay, .delayed_by = fate.sources});

  for (std::uint32_t copy = 0; copy <= fate.copies; copy++) {
    Burst each = burst;
    each.messages.front().id.copy = copy;
    if (copy > 0) each.number = ++network_.endpoint(from.id).bursts;

    const Duration delay = fate.delay + fate.gap * copy;
    if (delay > Duration::zero()) network_.endpoint(from.id).has_stragglers = true;
    if ((delay > Duration::zero() || !fate.sources.empty()) && traces_delays(simulation_))
      network_.note_fate(each.messages.front().id, each.to,
                         {.delay = fate.lost ? Duration() : delay, .lost = fate.lost, .sources = fate.sources});

    Time unordered{};
    set_out(from, std::move(each), path, delay, unordered);
  }
}

/// Sends a burst from the sender's link to the next one.
void TcpTransport::set_out(const Agent& from, Burst&& burst, const TcpPath& path, Duration delay, Time& held_until) {
  const RouteTable& routes = simulation_.topology.routes;
  const Destination& there = simulation_.topology.destinations[index(burst.to)];
  const bool is_changing = !path.local && simulation_.topology.changing_links.any();
  if (is_changing) {
    const ChangingLinks::Ends ends{from.host, routes.zone[from.host], there.host, there.zone};
    delay += simulation_.topology.changing_links.way(ends, burst.head).longer;
  }
  burst.delay(delay);

  const Time reached = burst.head, start = std::max(reached, held_until);
  Duration takes = path.pace.of(burst.bytes), first = path.pace.of(burst.first_segment_bytes());
  if (is_changing) {
    thread_local std::vector<LinkRate> profiles;  // It only saves an allocation for each burst.
    simulation_.topology.changing_links.read_rates_between(routes.zone[from.host], there.zone, profiles);
    const Pace pace(simulation_, path, profiles, routes.between(from.host, there.host).rate);
    takes = pace.crossing(burst.bytes, start);
    first = pace.crossing(burst.first_segment_bytes(), start);
  }
  burst.cross(start, takes, first);
  held_until = std::min(start + takes, kFarFuture);

  if (takes > Duration::zero()) {
    simulation_.meters.long_queues.add(from.id, {start - reached, LongQueues::Place::route, from.id, index(burst.to)});
    if (!path.local && is_cut_at_fat_pipe(simulation_.topology, burst, start, burst.tail)) burst.cut();
  }

  burst.ahead = path.latency;
  if (!path.hops.empty() && !burst.lost && !burst.is_cut) {
    const Duration to_core = network_.core().until_first_hop(from.host, there.host);
    burst.delay(to_core);
    burst.ahead -= to_core;
    burst.hop = path.hops.data();
    burst.hops_left = static_cast<std::uint32_t>(path.hops.size());
    if (burst.is_long()) network_.endpoint(from.id).long_bursts.enter();
  }

  const QueueEntry next = burst.advance();
  driver_.post(next, std::move(burst));
}

}  // namespace conclave
