// The way of one message's copies from the sender's step to the receivers' access links, if they meet no shared queue.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <vector>

#include "simulator/engine/departure.hpp"
#include "simulator/engine/network/inflow.hpp"
#include "simulator/engine/queues/message_part.hpp"
#include "simulator/engine/simulation.hpp"

namespace conclave {

/// One copy's way, from the end of the step that sent it to its last bit at the receiver.
struct Passage {
  Time done;     ///< the step
  Time leaves;   ///< the first bit
  Time sent;     ///< the last bit, from the sender's link
  Time arrives;  ///< the last bit, at an idle receiver
};

inline bool off_during(const std::map<std::uint32_t, OutageList>& lists, std::uint32_t host, Time from, Time until) {
  const auto found = lists.find(host);
  return found != lists.end() && off_during(found->second, from, until);
}

/// Why a copy between agents of different hosts is lost on its way, if it is: the sender's host dies before it has sent
/// it all, or a link of the route is off at any time while it passes.
inline std::optional<DropReason> loss(const Topology& topology, const Agent& from, const Agent& to,
                                      const Passage& passage) {
  const OutageSchedule& outages = topology.outages;
  if (off_during(outages.hosts, from.host, passage.done, passage.sent)) return DropReason::host_off;
  const RouteTable& routes = topology.routes;
  const auto core = outages.core_links.find({routes.zone[from.host], routes.zone[to.host]});
  const bool off = off_during(outages.uplinks, from.host, passage.leaves, passage.arrives) ||
                   off_during(outages.downlinks, to.host, passage.leaves, passage.arrives) ||
                   (core != outages.core_links.end() && off_during(core->second, passage.leaves, passage.arrives));
  return off ? std::optional(DropReason::link_off) : std::nullopt;
}

/// A copy beyond the range is lost for that reason, whatever else happens to it.
inline std::optional<DropReason> either_loss(std::optional<DropReason> on_wire, std::optional<DropReason> by_distance) {
  return by_distance == DropReason::range || !on_wire ? by_distance : on_wire;
}

/// True if the receiver's host comes back while the bits of a copy arrive, so that it misses the first of them. A host
/// that is still off at the last bit drops the copy by itself.
inline bool misses_beginning(const Topology& topology, std::uint32_t host, Time first_bit, Time last_bit) {
  return ends_during(topology.outages.of_host(host), first_bit, last_bit);
}

/// How long the sender's access link takes for one copy of a message that begins to leave at this time.
inline Duration serialisation(const Simulation& simulation, const Agent& from, std::uint64_t bytes, Time leaves) {
  return simulation.network.uplink_rate(simulation.topology, from).crossing(bytes, leaves);
}

/// The rate of the slowest link between agents of different hosts at this time. Requires that the table has the route.
inline SerialisationRate path_rate(const Simulation& simulation, const Agent& from, AgentId to, Time time) {
  const Destination& there = simulation.topology.destinations[index(to)];
  const SerialisationRate up = simulation.network.uplink_rate(simulation.topology, from).at(time).rate;
  const SerialisationRate down =
      simulation.network.link_faults.rate_of(to, AccessDirection::down, there.down).at(time).rate;
  return slower(slower(up, down), simulation.topology.routes.between(from.host, there.host).rate);
}

/// The feed of a copy whose first bit leaves at `leaves` and whose last bit at `left`. A slower core link evens it out.
inline Feed feed_of(const Simulation& simulation, AgentId from, std::uint64_t bytes, Time leaves, Time left) {
  if (!simulation.network.link_faults.cuts(from)) return {left - leaves};
  const LinkRate rate = simulation.network.uplink_rate(simulation.topology, simulation.agents[from]);
  const bool is_even = rate.is_steady(leaves, left) || rate.crossing(bytes, leaves) != left - leaves;
  return {left - leaves, is_even ? kNever : leaves};
}

/// The inflow of a copy at its receiver. `tail` is as in WireCopy.
inline Inflow inflow_of(const Simulation& simulation, AgentId from, const Agent& to, std::uint64_t bytes,
                        const Feed& feed, Time tail) {
  const Time first_bit = tail - std::max(feed.lasts, simulation.topology.destinations[index(to.id)].down.of(bytes));
  const LinkRate sender = feed.is_even() ? LinkRate(SerialisationRate::instant())
                                         : simulation.network.uplink_rate(simulation.topology, simulation.agents[from]);
  return {bytes, first_bit, feed, sender};
}

/// No message to come has its first bit at this agent's link longer than this before the last bit of any other.
inline Duration presence_max(const Network& network, const Agent& to) {
  return std::max(network.short_arrivals.longest(), to.downlink.longest_expected());
}

/// What becomes of one copy of a message.
struct WireCopy {
  Time tail;  ///< when its last bit would reach an idle receiver whose link has its nominal rate
  std::optional<DropReason> lost;
  Fate fate;  ///< its delay is part of `tail`
};

/// Gives the copies of one message in the order of their receivers: each waits for the sender's access link, then
/// crosses its route, and link rules decide what becomes of it. Where the simulation is calm there is less to ask.
template <bool kCalm>
class WireOf {
 public:
  using Copy = WireCopy;

  [[gnu::always_inline]] WireOf(Simulation& simulation, const Agent& from, const Departure& departure)
      : WireOf(simulation, from, departure, std::max(departure.id.departed, from.uplink_free)) {}
  /// For a message whose first copy leaves at this time.
  [[gnu::always_inline]] WireOf(Simulation& simulation, const Agent& from, const Departure& departure, Time leaves)
      : simulation_(simulation),
        from_(from),
        departure_(departure),
        order_(kCalm || simulation.network.pair_orders.empty() ? nullptr : &simulation.network.pair_orders.of(from.id)),
        leaves_(leaves),
        cut_(!kCalm && simulation.network.link_faults.cuts(from.id)),
        serialisation_(kCalm ? simulation.topology.routes.access[from.host].up.of(departure.bytes)
                             : serialisation(simulation, from, departure.bytes, leaves_)),
        outages_(!kCalm && simulation.topology.outages.any()),
        faults_(!kCalm && simulation.network.link_faults.judges_messages() && !MessagePart::of(*departure.body)) {}

  /// `propagation` adds to the latency of the route.
  [[gnu::always_inline]] Copy next(AgentId to, Duration propagation = {}) {  // every message by itself comes this way
    const Destination& destination = simulation_.topology.destinations[index(to)];
    passing_ = {departure_.id.departed, departure_.id.departed, {}};
    Copy copy = destination.host == from_.host
                    ? Copy{loop_back(to), std::nullopt, {}}
                    : cross(to, destination);  // agents of one host need no link
    const Time undelayed = copy.tail;
    copy.tail += propagation;
    if (!kCalm && faults_) befall(copy, to);
    if (!kCalm && outages_ && !copy.lost &&
        misses_beginning(simulation_.topology, destination.host, copy.tail - passing_.arriving, copy.tail))
      copy.lost = DropReason::host_off;
    if (!kCalm && order_ && !copy.lost) record_if_slow(to, undelayed);
    return copy;
  }

  /// When the sender's access link has sent all copies so far.
  Time free_at() const { return leaves_; }
  /// When the first and the last bit of the latest copy leave the sender.
  Time leaves_at() const { return passing_.leaves; }
  Time left_at() const { return passing_.left; }
  [[gnu::always_inline]] Feed feed() const {
    if (kCalm || !cut_) return {passing_.left - passing_.leaves};
    return feed_of(simulation_, from_.id, departure_.bytes, passing_.leaves, passing_.left);
  }
  /// The time from the first bit of the latest copy at its receiver to its `tail`.
  Duration arriving() const { return passing_.arriving; }
  /// How many of them have taken it.
  std::int64_t copies() const { return copies_; }
  /// The sum of their waits, until each began to leave or the run reached `stop_at`.
  Duration waited() const { return waited_.total(); }

  /// Records the latest copy for the figures of its receiver's link, if `stop_at` cuts it off. Copies that arrive
  /// quickly, or that only a link rule delays until then, are left out, because finding them would slow all broadcasts.
  [[gnu::always_inline]] void note_if_cut_off(AgentId to, const Copy& copy) const {
    const Time first_bit = copy.tail - passing_.arriving;
    if (copy.lost || passing_.arriving <= ShortArrivals::kLimit || simulation_.network.tcp) return;
    if (first_bit < simulation_.ending.stop_at() && copy.tail - copy.fate.delay > simulation_.ending.stop_at())
      simulation_.network.cut_off_arrivals.add(to, departure_.bytes, {first_bit, copy.tail});
  }

  /// Counts the time for which the latest copy waits at its receiver behind earlier ones of its sender. Call it only
  /// where the copy is really sent.
  [[gnu::always_inline]] void note_wait_for_order(AgentId to, const Copy& copy) const {
    if (kCalm || passing_.held == Duration::zero() || copy.lost || departure_.bytes == 0) return;
    const Time stop_at = simulation_.ending.stop_at();
    simulation_.network.pair_orders.add_wait(
        to, std::min(copy.tail, stop_at) - std::min(copy.tail - passing_.held, stop_at));
    simulation_.meters.long_queues.add(from_.id, {passing_.held, LongQueues::Place::downlink, to});
  }

  /// Records the latest copy if its sender's host goes down before it has left. Call it only where the copy is really
  /// sent.
  [[gnu::always_inline]] void note_if_unsent(const Copy& copy) const {
    if (kCalm || copy.lost != DropReason::host_off) return;
    if (const Time outage = simulation_.topology.next_outage(from_); outage <= passing_.left)
      simulation_.network.unsent_copies.add(outage, copy.tail);
  }

 private:
  Time loop_back(AgentId to) const {
    return simulation_.network.loopbacks.arrival(
        {from_.id, to, departure_.id.number, departure_.bytes, departure_.id.departed}, from_.host);
  }

  /// Records the latest copy if a later one could overtake it.
  void record_if_slow(AgentId to, Time tail) const {
    const Time until = passing_.leaves + passing_.arriving;
    if (until > passing_.left) order_->record({to, departure_.bytes, tail, until});
  }

  [[gnu::noinline]] void befall(Copy& copy, AgentId to) const {
    const Envelope envelope = departure_.id.envelope(to, passing_.leaves, passing_.left);
    copy.fate = simulation_.network.link_faults.judge(*departure_.body, envelope);
    if (simulation_.network.logs_departure(simulation_.meters, envelope.departs, envelope.left,
                                           copy.fate.lost.has_value()))
      simulation_.network.departures.add(envelope);
    copy.tail = std::min(copy.tail + copy.fate.delay, kFarFuture);
    if (!copy.lost) copy.lost = copy.fate.lost;
  }

  [[gnu::always_inline]] Copy cross(AgentId to, const Destination& destination) {
    const RouteTable& routes = simulation_.topology.routes;
    if (!kCalm && cut_) serialisation_ = serialisation(simulation_, from_, departure_.bytes, leaves_);
    const RouteTable::Core& core = routes.between_zones(routes.zone[from_.host], destination.zone);
    passing_ = {leaves_, leaves_ + serialisation_, std::max(serialisation_, destination.down.of(departure_.bytes))};

    const Duration latency = routes.access[from_.host].up_latency + core.latency + destination.down_latency;
    Time tail = passing_.leaves + latency + passing_.arriving + departure_.forwarding;
    if (!kCalm && order_ && order_->may_overtake(departure_.bytes, passing_.leaves)) {
      passing_.held = std::max(order_->earliest_tail(to) - tail, Duration::zero());
      tail += passing_.held;
    }

    Copy copy{tail, std::nullopt, {}};
    if (!kCalm && outages_) copy.lost = lost_until(tail, to);
    const Time outage = !kCalm && outages_ ? simulation_.topology.next_outage(from_) : kNever;
    waited_.add(std::min(std::min(passing_.leaves, outage), simulation_.ending.stop_at()) - departure_.id.departed);
    leaves_ = std::min(leaves_ + serialisation_, kFarFuture);
    copies_++;
    return copy;
  }

  [[gnu::noinline]] std::optional<DropReason> lost_until(Time tail, AgentId to) const {
    return loss(simulation_.topology, from_, simulation_.agents[to],
                {departure_.id.departed, passing_.leaves, passing_.left, tail});
  }

  /// The times of the copy at hand.
  struct Passing {
    Time leaves;
    Time left;
    Duration arriving;         ///< from its first bit at the receiver to its last
    Duration held{};           ///< The time by which earlier copies for its receiver delay it.
  };

  Simulation& simulation_;
  const Agent& from_;
  const Departure& departure_;
  PairOrder* const order_;  ///< It is null if no copy can overtake another.
  Time leaves_;
  const bool cut_;
  Duration serialisation_;  ///< of the copy at hand
  Passing passing_{};
  std::int64_t copies_ = 0;
  WaitTotal waited_;
  const bool outages_;
  const bool faults_;
};

using Wire = WireOf<false>;
using CalmWire = WireOf<true>;

/// Calls visit(copy, tail) for each copy that link rules have added to a first one; `copy` counts from 1.
template <class Visit>
void each_further_copy(const WireCopy& first, Visit&& visit) {
  if (first.lost) return;
  for (std::uint32_t copy = 1; copy <= first.fate.copies; copy++)
    visit(copy, std::min(first.tail + first.fate.gap * copy, kFarFuture));
}

}  // namespace conclave
