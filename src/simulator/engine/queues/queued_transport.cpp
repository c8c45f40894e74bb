#include "simulator/engine/queues/queued_transport.hpp"

#include <algorithm>
#include <memory>
#include <vector>

#include "simulator/engine/agents/agent_process.hpp"

namespace conclave {

namespace {

std::vector<Time> cut_times_of(const Simulation& simulation) {
  const Scenario& scenario = simulation.scenario;
  std::vector<Time> times;
  for (const LinkFault& fault : scenario.link_faults)
    if (fault.from > kStartOfRun && fault.rule.make({scenario.roster, Stream(scenario.seed, "link")})->interrupts())
      times.push_back(fault.from);
  for (const auto& [link, outages] : simulation.topology.outages.links)
    for (const Outage& outage : outages) times.push_back(outage.from);

  std::erase_if(times, [](Time time) { return time >= kFarFuture; });
  std::ranges::sort(times);
  return times;
}

}  // namespace

void prepare_queues(Simulation& simulation) {
  Network& network = simulation.network;
  network.shared_links = std::make_shared<SharedLinks>(simulation);
  network.agent_queues.resize(simulation.agents.size());

  // A receiver's link must remember its busy times for as long as a packet of a parcel can take to arrive.
  const Duration presence = network.shared_links->packet_presence_max();
  network.short_arrivals.admit(presence);
  for (Agent& agent : simulation.agents) {
    if (presence > Duration::zero())
      agent.downlink.expect(simulation.topology.destinations[index(agent.id)].down.of(kPacketBytes));
    agent.always_queues = network.priorities || simulation.topology.routes.meets_shared_queue[agent.host] ||
                          (agent.process && agent.process->may_lose_unsent());
    agent.sends_through_queues = agent.always_queues;
  }
}

QueuedTransport::QueuedTransport(Simulation& simulation, QueueDriver& driver, Metrics& metrics,
                                 TrunkCrossings& crossings)
    : simulation_(simulation),
      links_(*simulation.network.shared_links),
      driver_(driver),
      metrics_(metrics),
      crossings_(crossings),
      judges_(simulation.network.link_faults.any() || simulation.topology.outages.any() || simulation.network.mobility),
      cut_times_(cut_times_of(simulation)) {}

QueueEntry QueuedTransport::store(LinkParcel&& parcel) {
  QueueEntry entry = arrival_entry(parcel);
  const bool is_travelling = parcel.stage == LinkParcel::Stage::travelling;
  entry.slot = is_travelling ? parcels_.put_in_flight(std::move(parcel)) : parcels_.put(std::move(parcel));
  return entry;
}

void QueuedTransport::handle(const QueueEntry& entry) {
  now_ = entry.time;
  Agent& agent = simulation_.agents[entry.agent];
  if (entry.what == Occurrence::arrival) return on_parcel(agent, parcels_.take(entry.slot));

  switch (static_cast<QueueEvent>(entry.copy)) {
    case QueueEvent::sending: return on_sending(agent);
    case QueueEvent::receiving: return on_receiving(agent);
    case QueueEvent::loopback: return on_loopback(agent);
    case QueueEvent::crash: return drop_unsent(agent, entry.number, coming_crashes_.at({agent.id, now_}));
    case QueueEvent::backlog:
      // A report from before a stop concerns messages that are lost.
      if (now_ - simulation_.topology.routes.remote_lookahead >= queues_of(agent).stopped_at)
        agent.held_until = std::max(agent.held_until, Time(Duration(static_cast<std::int64_t>(entry.number))));
      return;
    case QueueEvent::shared_links: return;
  }
}

void QueuedTransport::prefetch(int level, AgentId id, AccessDirection direction) const {
  const AgentQueues* queues = simulation_.network.agent_queues[index(id)].get();
  if (!queues) return;

  if (direction == AccessDirection::down) {
    if (level == 0) return prefetch_bytes(&queues->incoming, sizeof(IncomingLink));
    queues->incoming.bodies.prefetch();
    queues->incoming.link.prefetch();
  } else {
    if (level == 0) return prefetch_bytes(&queues->outgoing, sizeof(OutgoingLink));
    queues->outgoing.bundles.prefetch();
    queues->outgoing.link.prefetch();
  }
}

void QueuedTransport::lose_unsent(Time now, Agent& from, Time at, const FaultSources& crash) {
  now_ = now;
  if (at == now) return drop_unsent(from, from.messages, crash);
  coming_crashes_[{from.id, at}] = crash;
  driver_.remind(queue_entry(QueueEvent::crash, at, from.id, from.messages));
}

void QueuedTransport::switch_off(Time now, Agent& agent) {
  now_ = now;
  if (!simulation_.network.agent_queues[index(agent.id)]) return;
  drop_unsent(agent, agent.messages, std::nullopt);
  drop_incoming(agent);
}

void QueuedTransport::cancel_transfer(Time now, const CopyId& id, Agent& to) {
  now_ = now;
  const auto is_cancelled = [&](const CopyBundle& bundle) { return bundle.message.id.number == id.number; };
  take_bundles(simulation_.agents[id.from], is_cancelled);
  links_.cancel_transfer(now, id);
  withdraw_body(to, id);
}

void QueuedTransport::make_queues(std::shared_ptr<AgentQueues>& queues) {
  queues = std::make_shared<AgentQueues>();
}

}  // namespace conclave
