// Everything that a run is made of, before it moves. Executors move it; SimGrid does what they ask of the World.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "core/crypto.hpp"
#include "simulator/engine/agents/agent.hpp"
#include "simulator/engine/agents/behaviour_changes.hpp"
#include "simulator/engine/agents/leader_choice.hpp"
#include "simulator/engine/agents/processors.hpp"
#include "simulator/engine/ending/early_end.hpp"
#include "simulator/engine/ending/end_rule.hpp"
#include "simulator/engine/mobility.hpp"
#include "simulator/engine/network/changing_links.hpp"
#include "simulator/engine/network/core_queues.hpp"
#include "simulator/engine/network/cut_off_arrivals.hpp"
#include "simulator/engine/network/departure_log.hpp"
#include "simulator/engine/network/duplex_load.hpp"
#include "simulator/engine/network/flow_meter.hpp"
#include "simulator/engine/network/link_faults.hpp"
#include "simulator/engine/network/link_traffic.hpp"
#include "simulator/engine/network/long_queues.hpp"
#include "simulator/engine/network/outages.hpp"
#include "simulator/engine/network/pair_order.hpp"
#include "simulator/engine/network/routes.hpp"
#include "simulator/engine/network/short_arrivals.hpp"
#include "simulator/engine/network/slow_start_note.hpp"
#include "simulator/engine/network/unsent_copies.hpp"
#include "simulator/engine/platform/host_meter.hpp"
#include "simulator/engine/workload/workloads.hpp"
#include "simulator/scenario/scenario.hpp"
#include "simulator/trace/counters/metrics.hpp"
#include "simulator/trace/event_stream.hpp"

namespace conclave {

class ComputationReader;
class DerivedOptions;
class MulticastLog;
class StepRecorder;
class TcpNetwork;
struct StackPlan;

/// Names something that SimGrid is doing for an agent.
using Ticket = std::uint32_t;

/// What an executor wants of SimGrid, at the instant at which it stopped.
struct StartCompute {
  Ticket ticket;
  std::uint32_t host;
  std::uint64_t flops;
  std::uint32_t threads = 1;  ///< that share the flops
};
struct StartFlow {
  Ticket ticket;
  std::uint32_t from;  ///< host
  std::uint32_t to;    ///< host, another one
  std::uint64_t bytes;
};
struct StopActivity {
  Ticket ticket;
};
struct SwitchHost {
  std::uint32_t host;
  bool on;
};
struct SwitchLink {
  std::string link;
  bool on;
};
/// Agents' links have other limits from now on.
struct LimitLinks {};
using WorldRequest = std::variant<StartCompute, StartFlow, StopActivity, SwitchHost, SwitchLink, LimitLinks>;

/// All that a sender needs to know of an agent, in one place: senders of single messages look all over their receivers.
struct alignas(32) Destination {
  std::uint32_t host;
  std::uint32_t zone;
  Duration down_latency;
  SerialisationRate down;  ///< of its host's access link
};

/// When profiles make an access link slower than at its best, by host and direction.
using SlowTimes = std::map<std::pair<std::uint32_t, AccessDirection>, std::vector<BandwidthCut>>;

struct Simulation {
  const Scenario& scenario;
  std::unique_ptr<KeyRing> keys;
  RouteTable routes;
  /// Adds the route between two hosts to a table on demand. Throws PlatformError if there is none.
  std::function<void(std::uint32_t from, std::uint32_t to)> look_up_route;
  /// The slowest link between two hosts, for a table on demand that flows do not fill.
  std::function<SerialisationRate(std::uint32_t from, std::uint32_t to)> route_rate;
  /// The latency between two hosts, for such a table.
  std::function<Duration(std::uint32_t from, std::uint32_t to)> route_latency;
  /// These two do not depend on faults or the seed, so all variants of a scenario share them.
  std::shared_ptr<const NetworkEstimate> estimate;
  std::shared_ptr<const DerivedOptions> options;
  /// Variants share these too, so a scenario whose variants have other seeds must not have a random workload.
  std::shared_ptr<const Workloads> workloads;
  ChangingLinks changing_links;
  SlowTimes slow_times;
  OutageSchedule outages;
  LinkFaults link_faults;
  DepartureLog departures;
  Processors processors;
  std::vector<std::unique_ptr<LeaderChoice>> leader_choices;  ///< they outlive the agents' layers
  BehaviourChanges behaviour_changes;                         ///< It outlives the agents' layers too.
  std::vector<Agent> agents;
  /// The index is the sender. It is empty under TCP, and if no core link can be slower than an access link.
  std::vector<CoreQueues> core_queues;
  PairOrders pair_orders;
  std::vector<Destination> destinations;  ///< by agent
  std::optional<MessageTraffic> traffic;  ///< if there can be flows beside messages
  std::shared_ptr<TcpNetwork> tcp;        ///< null without `network.transport: tcp`
  std::unique_ptr<Mobility> mobility;     ///< null if no agent has a position
  /// True if a message can come slower than its receiver's link takes it.
  bool trickles = false;
  /// True if an access link carries both directions together.
  bool one_links = false;
  /// Bytes of the largest message sent so far. Windows add theirs when they end: what they send arrives later.
  std::uint64_t largest_message = 0;
  ShortArrivals short_arrivals;  ///< Windows add theirs when they end, too.
  SlowStartNote slow_start;
  LongQueues long_queues;
  std::vector<ComputationReader*> computation_readers;
  MulticastLog* multicasts = nullptr;  ///< It is borrowed from an observer, and null if none reads it.
  std::vector<double> core_speeds;     ///< by host, in operations per second
  HostMeter host_meter;                ///< empty in a variant, which runs without SimGrid
  FlowMeter flow_meter;
  /// The Wi-Fi links and fat pipes on which flows have met the limit of an agent, which they cannot obey there.
  std::set<std::string> links_without_limits;
  CutOffArrivals cut_off_arrivals;
  UnsentCopies unsent_copies;
  std::vector<DuplexLoad> duplex_loads;  ///< The index is the agent. It is empty if no link can be half-duplex.
  /// The latest turn of each agent that has a process or shares processors. Such agents are not free while they wait.
  std::vector<Processors::Turn> last_turns;
  EventStream stream;
  Metrics metrics;
  /// The counters of the executor's threads, which join `metrics` whenever it pauses. They are borrowed.
  std::vector<const Metrics*> unmerged_metrics;
  Time stop_at;
  EarlyEnd early_end;
  Time next_pause = kNever;  ///< of the PausingExecutor: no input at or after it is handled ahead of time
  SettledPoint settled;
  StepRecorder* step_recorder = nullptr;  ///< It is null unless the run logs its steps.
  /// The index is the agent. The list ends with the last agent that has a layer, and is null for those without one.
  std::vector<std::shared_ptr<const StackPlan>> layered_stacks;

  /// No later input is handled. It can become earlier during a step.
  Time last_instant() const { return std::min(stop_at, early_end.at); }

  /// The rates of an agent's access link, with the limits of faults and profiles.
  LinkRate uplink_rate(const Agent& agent) const {
    return link_faults.rate_of(agent.id, AccessDirection::up, routes.access[agent.host].up);
  }
  LinkRate downlink_rate(const Agent& agent) const {
    return link_faults.rate_of(agent.id, AccessDirection::down, routes.access[agent.host].down);
  }
  /// Like uplink_rate(), but a host without an access link has the rate of its fastest link. It serves for estimates.
  LinkRate fastest_sending_rate(const Agent& agent) const {
    return link_faults.rate_of(agent.id, AccessDirection::up, routes.fastest_up(agent.host));
  }

  /// Reports how long a copy waits at an agent's access link.
  [[gnu::always_inline]] void note_uplink_wait(const Agent& agent, Duration wait) {
    long_queues.add(agent.id, {wait, LongQueues::Place::uplink, agent.id});
  }
  [[gnu::always_inline]] void note_downlink_wait(const Agent& agent, Duration wait) {
    long_queues.add(agent.id, {wait, LongQueues::Place::downlink, agent.id});
  }

  /// The time that an agent has spent in steps up to `until`. Requires that it has taken no later input.
  Duration handling_time(const Agent& agent, Time until) const {
    const bool has_turns = agent.process || !processors.own();
    const Processors::Turn last = has_turns ? last_turns[index(agent.id)] : Processors::Turn{until, agent.busy_until};
    const Duration ahead = last.done - std::max(last.begins, until);
    return agent.stepping.busy - std::clamp(ahead, Duration::zero(), agent.stepping.busy);
  }

  /// True if all messages between two hosts take one way, which nothing disturbs.
  bool calm() const {
    return !link_faults.judges_messages() && !link_faults.cuts() && pair_orders.empty() && has_fixed_routes();
  }
  /// The same, apart from link faults.
  bool has_fixed_routes() const { return has_fixed_links() && outages.hosts.empty(); }
  /// The same, apart from the outages of hosts too.
  bool has_fixed_links() const {
    return !changing_links.any() && outages.links.empty() && !one_links && core_queues.empty() && !routes.on_demand();
  }

  /// True if no core link changes its rate or is switched off.
  bool has_constant_trunks() const { return !changing_links.any() && outages.links.empty(); }
  /// When the host of a running agent is next switched off.
  Time next_outage(const Agent& agent) const {
    if (outages.hosts.empty()) return kNever;
    const OutageList& own = outages.of_host(agent.host);
    return agent.outage < own.size() ? own[agent.outage].from : kNever;
  }

  /// True if the events of a copy that waits and leaves between these times need an entry in `departures`.
  bool logs_departure(Time departs, Time left, bool lost = true) const {
    return !tcp && (stream.wants(EventKind::delivered) || stream.wants(EventKind::dropped) || step_recorder) &&
           (link_faults.waiting_changes_delay(departs, left) || (lost && link_faults.waiting_changes_source()));
  }

  explicit Simulation(const Scenario& chosen) : scenario(chosen), stop_at(Time(chosen.stop_at)) {}
};

}  // namespace conclave
