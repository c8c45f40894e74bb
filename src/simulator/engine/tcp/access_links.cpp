// Bursts on the access links of agents, and their arrival.

#include <algorithm>
#include <utility>

#include "simulator/engine/network/wire.hpp"
#include "simulator/engine/tcp/segment_faults.hpp"
#include "simulator/engine/tcp/transport.hpp"

namespace conclave {

BurstQueue& TcpTransport::queue_of(const Agent& agent, bool outwards) {
  const RouteTable& routes = simulation_.topology.routes;
  TcpEndpoint& endpoint = network_.endpoint(agent.id);
  const bool half_duplex = routes.has_access_link(agent.host) && routes.one_link[agent.host];
  return outwards || half_duplex ? endpoint.uplink : endpoint.downlink;
}

void TcpTransport::enter_uplink(Agent& from, Burst&& burst, bool local) {
  const Time now = burst.head;
  if (local) return depart(from, std::move(burst), now);

  BurstQueue& queue = queue_of(from, true);
  queue.busy_until(from.uplink_free);
  if (simulation_.scenario.network.queue == QueueDiscipline::fair || simulation_.network.priorities) {
    // The send buffer includes the bursts that wait.
    const Time begins = std::max(now, from.sent_until());
    from.held_until = std::min(begins + serialisation(simulation_, from, burst.bytes, begins), kFarFuture);
  }

  if (const auto grant = queue.admit(burst, burst.priority)) cross(from, *grant, std::move(burst));
  ask_for_turn(from, true);
}

void TcpTransport::enter_downlink(Agent& to, Burst&& burst) {
  __builtin_prefetch(burst.messages.data());  // the messages have left the cache, and are delivered next
  if (burst.connection == Burst::kDatagram) {
    burst.receiver_outages = to.outage;
    if (!to.running) burst.lost = DropReason::host_off;
  }

  if (network_.was_emptied(burst, now_)) burst.lost = DropReason::host_off;

  if (burst.lost || burst.is_cut || !to.running || is_local(to, burst.from)) {
    const Reception reception{burst.head};
    return receive(to, std::move(burst), reception);
  }

  BurstQueue& queue = queue_of(to, false);
  queue.busy_until(to.downlink.free_at());
  if (const auto grant = queue.admit(burst)) cross(to, *grant, std::move(burst));
  ask_for_turn(to, false);
}

void TcpTransport::ask_for_turn(const Agent& agent, bool outwards) {
  if (const Time due = queue_of(agent, outwards).claim_turn(now_); due != kNever)
    driver_.remind(tcp_entry(outwards ? TcpEvent::uplink_turn : TcpEvent::downlink_turn, due, agent.id, 0));
}

void TcpTransport::on_turn(Agent& agent, bool outwards) {
  Burst burst;
  if (const auto grant = queue_of(agent, outwards).take_turn(now_, burst)) cross(agent, *grant, std::move(burst));
  ask_for_turn(agent, outwards);
}

/// Sends a burst over an agent's link, in either direction.
void TcpTransport::cross(Agent& agent, const BurstQueue::Grant& grant, Burst&& burst) {
  const bool outwards = !burst.departed;
  const RouteTable& routes = simulation_.topology.routes;
  const LinkRate rate =
      outwards ? simulation_.network.uplink_rate(simulation_.topology, agent)
               : simulation_.network.link_faults.rate_of(agent.id, AccessDirection::down,
                                                         simulation_.topology.destinations[index(agent.id)].down);
  const Duration takes = rate.crossing(burst.bytes, grant.start);
  const Duration first = rate.crossing(burst.first_segment_bytes(), grant.start);
  BurstQueue& queue = queue_of(agent, outwards);
  queue.occupy(grant, burst, takes);

  const Time reached = burst.head;
  const Duration waited = grant.start - reached;
  if (routes.has_access_link(agent.host) && !routes.has_card(agent.host)) {
    burst.cross(grant.start, takes, first);
  } else {  // the host's real link is among the core links, and stores and forwards the segments there
    burst.cross(grant.start, takes - first, {});
  }

  if (outwards) {
    simulation_.meters.note_uplink_wait(agent, waited);
    agent.sending.busy += takes;
    agent.uplink_free = queue.free_at();
    return depart(agent, std::move(burst), grant.start);
  }

  if (off_during(simulation_.topology.outages.downlinks, agent.host, grant.start, burst.tail)) burst.cut();
  simulation_.meters.note_downlink_wait(agent, waited);
  agent.copies_accepted += burst.messages.size();
  agent.receiving.busy += takes;
  agent.receiving.waited +=
      (std::min(grant.start, simulation_.ending.stop_at()) - std::min(reached, simulation_.ending.stop_at())) *
      std::ssize(burst.messages);
  agent.downlink.occupy(grant.start, takes, now_ - presence_max(simulation_.network, agent));

  // The sender of a thin burst can compute this time, so it need not send the burst through its connection.
  const bool at_once = burst.thin && simulation_.scenario.network.queue == QueueDiscipline::fifo;
  const Reception reception{at_once ? reached : burst.head, waited, burst.tail == grant.start + takes};
  receive(agent, std::move(burst), reception);
}

/// Schedules the delivery and the acknowledgement of a burst that has passed the receiver's link.
void TcpTransport::receive(Agent& to, Burst&& burst, Reception reception) {
  const bool stream = burst.connection != Burst::kDatagram;
  if (stream) {
    if (!simulation_.topology.outages.links.empty()) reassemble(to, burst);
    std::vector<TcpSender>& senders = network_.endpoint(to.id).senders;
    const AgentId key = key_of(burst.from, burst.channel);
    auto sender = senders.begin() + position_of_peer(senders, key, &TcpSender::id);
    if (sender == senders.end() || sender->id != key) sender = senders.insert(sender, {key});
    sender->connected = true;
    if (burst.tail <= sender->last_delivery) reception.ends_with_link = false;
    if (!burst.messages.empty()) burst.tail = sender->last_delivery = std::max(sender->last_delivery, burst.tail);
  }

  const bool is_acknowledged = stream && burst.connection != Burst::kBypassing;
  if (!burst.messages.empty()) {
    QueueEntry entry = tcp_entry(TcpEvent::delivery, burst.tail, to.id, index(burst.from), burst.number);
    if (reception.ends_with_link) entry.what = Occurrence::ready;  // as for a message that bypasses its connection
    if (!is_acknowledged) return driver_.post(entry, std::move(burst));
    Burst delivery{.from = burst.from, .to = burst.to, .receiver_outages = burst.receiver_outages, .lost = burst.lost};
    delivery.connection = burst.connection;
    delivery.channel = burst.channel;
    delivery.messages.swap(burst.messages);
    driver_.post(entry, std::move(delivery));
  }

  if (!is_acknowledged) return;
  burst.head = reception.acknowledged;
  burst.queued += reception.waited;

  const Duration back =
      simulation_.topology.routes.latency(to.host, simulation_.topology.destinations[index(burst.from)].host);
  Fate fate = burst.is_cut ? Fate() : judge_acknowledgement(simulation_, burst, back);
  if (simulation_.topology.changing_links.any() && !is_local(to, burst.from)) {
    const Destination& there = simulation_.topology.destinations[index(burst.from)];
    const ChangingLinks::Ends ends{to.host, simulation_.topology.routes.zone[to.host], there.host, there.zone};
    fate.delay += simulation_.topology.changing_links.way(ends, burst.head).longer;
  }
  burst.lost = fate.lost;

  const QueueEntry acknowledgement =
      tcp_entry(TcpEvent::acknowledgement, burst.head + back + fate.delay, burst.from, index(to.id), burst.number);
  driver_.post(acknowledgement, std::move(burst));
}

/// Keeps back the burst's messages if an outage has left a gap before them, and adds those whose gap it fills.
void TcpTransport::reassemble(Agent& to, Burst& burst) {
  auto& reassemblies = network_.endpoint(to.id).reassemblies;
  const std::pair connection(burst.from, burst.connection);
  if (burst.lost || (!burst.is_cut && !reassemblies.contains(connection))) return;

  Reassembly& reassembly = reassemblies[connection];
  const auto waited = std::chrono::round<std::chrono::microseconds>(reassembly.accept(burst));
  counters().repair_wait_us += static_cast<std::uint64_t>(waited.count());
  drop_if_abandoned(to, reassembly);
  if (!reassembly.has_gap() && !reassembly.abandoned()) reassemblies.erase(connection);
}

void TcpTransport::on_abandoned(Agent& to, const Burst& report) {
  auto& reassemblies = network_.endpoint(to.id).reassemblies;
  const auto found = reassemblies.find({report.from, report.connection});
  if (found == reassemblies.end()) return;
  found->second.abandon(report.lost.value_or(DropReason::link_off));
  drop_if_abandoned(to, found->second);
}

void TcpTransport::drop_if_abandoned(Agent& to, Reassembly& reassembly) {
  if (!reassembly.abandoned()) return;
  for (const TcpMessage& message : reassembly.take_waiting())
    driver_.deliver(to, {message.id, message.body}, reassembly.abandoned());
}

void TcpTransport::on_delivery(Agent& to, const Burst& burst) {
  std::optional<DropReason> lost = burst.lost;
  if (!lost && (!to.running || to.outage != burst.receiver_outages)) lost = DropReason::host_off;

  const TcpMessage* reported = nullptr;  // the last awaited message, whose report covers the earlier ones
  for (const TcpMessage& message : burst.messages)
    if (message.awaited && !lost) reported = &message;

  for (const TcpMessage& message : burst.messages) {
    const bool stale = !lost && burst.connection != Burst::kDatagram && was_for_earlier_process(to, message);
    const bool is_transfer = burst.channel >= kPriorities;  // A transfer is read as it arrives.
    if (&message == reported && !stale && !is_transfer) {
      driver_.deliver_awaited(to, {message.id, message.body});
      continue;
    }
    driver_.deliver(to, {message.id, message.body}, stale ? DropReason::host_off : lost);
    if (&message == reported) report_read(to, message.id, burst.channel);
  }
}

/// True if the receiver has restarted since the first bytes of the message could have reached it.
bool TcpTransport::was_for_earlier_process(const Agent& to, const TcpMessage& message) {
  const Time restarted = network_.endpoint(to.id).restarted;
  if (message.id.departed >= restarted) return false;
  const std::uint32_t from_host = simulation_.topology.destinations[index(message.id.from)].host;
  return message.id.departed + simulation_.topology.routes.latency(from_host, to.host) < restarted;
}

}  // namespace conclave
