// The state of the links during one run: their faults, their queues and the messages on them.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "simulator/engine/mobility.hpp"
#include "simulator/engine/network/crash_losses.hpp"
#include "simulator/engine/network/cut_off_arrivals.hpp"
#include "simulator/engine/network/departure_log.hpp"
#include "simulator/engine/network/link_faults.hpp"
#include "simulator/engine/network/loopbacks.hpp"
#include "simulator/engine/network/pair_order.hpp"
#include "simulator/engine/network/short_arrivals.hpp"
#include "simulator/engine/network/unsent_copies.hpp"
#include "simulator/engine/state/meters.hpp"
#include "simulator/engine/state/topology.hpp"

namespace conclave {

class MessagePriorities;
class SharedLinks;
class TcpNetwork;
struct AgentQueues;

struct Network {
  LinkFaults link_faults;
  Loopbacks loopbacks;
  DepartureLog departures;
  PairOrders pair_orders;
  std::shared_ptr<SharedLinks> shared_links;               ///< null under TCP and in the flow model
  std::vector<std::shared_ptr<AgentQueues>> agent_queues;  ///< The index is the agent. Entries are null until needed.
  std::shared_ptr<const MessagePriorities> priorities;     ///< null if all messages have one priority
  std::shared_ptr<TcpNetwork> tcp;                         ///< null without `network.transport: tcp`
  std::unique_ptr<Mobility> mobility;                      ///< null if no agent has a position
  /// True if a message can come slower than its receiver's link takes it.
  bool trickles = false;
  /// Bytes of the largest message sent so far. Windows add theirs when they end: what they send arrives later.
  std::uint64_t largest_message = 0;
  ShortArrivals short_arrivals;  ///< Windows add theirs when they end, too.
  CutOffArrivals cut_off_arrivals;
  UnsentCopies unsent_copies;
  CrashLosses crash_losses;

  /// The rates of an agent's access link, with the limits of faults and profiles.
  LinkRate uplink_rate(const Topology& topology, const Agent& agent) const {
    return link_faults.rate_of(agent.id, AccessDirection::up, topology.routes.access[agent.host].up);
  }
  LinkRate downlink_rate(const Topology& topology, const Agent& agent) const {
    return link_faults.rate_of(agent.id, AccessDirection::down, topology.routes.access[agent.host].down);
  }
  /// Like uplink_rate(), but a host without an access link has the rate of its fastest link. It serves for estimates.
  LinkRate fastest_sending_rate(const Topology& topology, const Agent& agent) const {
    return link_faults.rate_of(agent.id, AccessDirection::up, topology.routes.fastest_up(agent.host));
  }

  /// True if all messages between two hosts take one way, which nothing disturbs.
  bool calm(const Topology& topology) const {
    return !link_faults.judges_messages() && !link_faults.cuts() && pair_orders.empty() && has_fixed_routes(topology);
  }
  /// The same, apart from link faults.
  bool has_fixed_routes(const Topology& topology) const {
    return has_fixed_links(topology) && topology.outages.hosts.empty();
  }
  /// The same, apart from the outages of hosts too.
  bool has_fixed_links(const Topology& topology) const {
    return topology.has_constant_trunks() && !topology.one_links && !topology.routes.on_demand();
  }

  void note_lost_to_crash(const Meters& meters, const CopyId& id, AgentId to, const FaultSources& crash) {
    if (meters.stream.wants(EventKind::dropped)) crash_losses.add(id, to, crash);
  }

  /// True if the events of a copy that waits and leaves between these times need an entry in `departures`.
  bool logs_departure(const Meters& meters, Time departs, Time left, bool lost = true) const {
    return !tcp && meters.follows_arrivals() &&
           (link_faults.waiting_changes_delay(departs, left) || (lost && link_faults.waiting_changes_source()));
  }
};

}  // namespace conclave
