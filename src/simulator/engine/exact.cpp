#include "simulator/engine/exact.hpp"

#include <algorithm>
#include <cmath>

#include "core/assert.hpp"
#include "core/hosting/parallel_note.hpp"
#include "simulator/engine/network/wire.hpp"
#include "simulator/engine/system/poll_pace.hpp"

namespace conclave {

namespace {

/// A transfer retransmits what fades, so only the range stops it.
void apply_distance(Mobility& mobility, Time now, Errand& flow) {
  if (flow.kind == Errand::Kind::transfer) mobility.transmit(flow.agent, now, Recipients::one(flow.to));
  flow.signal = mobility.signal();
  const Fate fate = mobility.fate(flow.to);
  flow.fate.delay += fate.delay;
  if (fate.lost == DropReason::range || (!flow.fate.lost && flow.kind == Errand::Kind::message))
    flow.fate.lost = fate.lost;
}

}  // namespace

ExactExecutor::ExactExecutor(Simulation& simulation, Poll poll)
    : Mechanics(simulation, simulation.meters.stream, simulation.meters.metrics),
      poll_(std::move(poll)),
      calm_(simulation.network.calm(simulation.topology)),
      prefetcher_(simulation, {AgentId{0}, simulation.scenario.roster.size()}),
      prefetches_(prefetcher_.has_stacks() || simulation.agents.size() > StepPrefetcher::kCachedBareAgents) {}

template <int kStage>
[[gnu::always_inline]] inline void ExactExecutor::prefetch_step(const QueueEntry& entry) {
  const Flight* const flight = entry.is_in_flight() ? &flights_[entry.slot] : nullptr;
  if (flight && kStage == 0) prefetch_bytes(flight, kUsualFlightBytes);
  if (flight && kStage == 1) prefetch_bytes(flight->next, sizeof(Flight::Arrival));
  prefetcher_.prefetch<kStage>(entry, flight && kStage > 0 ? flight->body.get() : nullptr);
}

/// A heap does not know the order of its entries, but each removal moves one entry up into each level. So the levels
/// serve as the stages. `position` is the result of removing `current`.
void ExactExecutor::prefetch_steps(const QueueEntry& current, std::size_t position) {
  if (queue_.empty()) return;
  auto moved = queue_.moved_up(position);
  // The copies of a broadcast share one entry. If it stays near the top, its later copies take the other stages.
  if (const Flight* const flight = current.is_in_flight() ? &flights_[current.slot] : nullptr)
    for (std::size_t level = 1, later = 1; level < moved.size() && later < flight->arrivals_left(); level++)
      if (!moved[level]) moved[level] = &(coming_copies_[level] = flight->entry(current.slot, later++));
  if (!prefetcher_.has_stacks()) {
    if (moved[2]) prefetch_step<0>(*moved[2]);
    if (moved[1]) prefetch_step<1>(*moved[1]);
    return;
  }
  prefetch_step<4>(current);
  prefetch_step<3>(*moved[0]);
  if (moved[1]) prefetch_step<2>(*moved[1]);
  if (moved[2]) prefetch_step<1>(*moved[2]);
  if (moved[3]) prefetch_step<0>(*moved[3]);
}

void ExactExecutor::run_until(Time horizon) {
  if (!begun_) begin();
  while (requests_.empty() && !interrupted_ && !queue_.empty() &&
         queue_.top().time <= std::min(horizon, simulation_.ending.last_instant())) {
    const QueueEntry entry = queue_.top();
    CONCLAVE_ASSERT(entry.time >= now_);
    now_ = entry.time;
    if (stream_.crowded()) stream_.settle(now_);
    if (entry.is_in_flight()) {
      on_arrival(entry);
    } else {
      const std::size_t position = queue_.pop();
      if (prefetches_) prefetch_steps(entry, position);
      const bool simgrid = entry.what == Occurrence::activity || entry.what == Occurrence::power;
      if (simgrid) {
        on_activity(entry);
      } else if (entry.agent == kNobody && entry.is_of_queues()) {
        run_links(entry, horizon);
      } else {
        handle(entry);
      }
    }
    if ((++handled_ & (PollPace::entries - 1)) != 0) continue;
    interrupted_ = poll_ && poll_(now_);
    if (handled_ % PollPace::kUsualEntries == 0) trunk_loads();
  }
}

void ExactExecutor::begin() {
  begun_ = true;
  for (Agent& each : simulation_.agents) prepare(each);
  for (const auto& [host, outages] : simulation_.topology.outages.hosts) {
    for (const Outage& outage : outages) {
      switch_at(outage.from, SwitchHost{host, false});
      if (outage.until != kNever) switch_at(outage.until, SwitchHost{host, true});
    }
  }
  for (const Time at : simulation_.network.link_faults.limit_changes())
    if (at != kNever) switch_at(at, LimitLinks{});
  for (const auto& [link, outages] : simulation_.topology.outages.links) {
    for (const Outage& outage : outages) {
      switch_at(outage.from, SwitchLink{link, false});
      if (outage.until != kNever) switch_at(outage.until, SwitchLink{link, true});
    }
  }
}

/// What is switched on is there for all that begins at that instant; what is switched off, until all of it has begun.
void ExactExecutor::switch_at(Time at, WorldRequest&& request) {
  const bool on =
      std::visit(Overload{[](const SwitchHost& host) { return host.on; },
                          [](const SwitchLink& link) { return link.on; }, [](const auto&) { return false; }},
                 request);
  const std::uint32_t slot = errands_.take();
  errands_[slot] = {.kind = Errand::Kind::switch_on_off, .agent = kNobody, .request = std::move(request)};
  queue_.push({.time = at,
               .agent = on ? AgentId{0} : kNobody,
               .what = on ? Occurrence::power : Occurrence::activity,
               .slot = slot});
}

void ExactExecutor::on_arrival(const QueueEntry& entry) {
  Flight& flight = flights_[entry.slot];
  CONCLAVE_ASSERT(flight.next < flight.end);
  const Flight::Arrival& arrival = *flight.next++;
  const bool last = flight.next == flight.end;
  const std::size_t position = last ? queue_.pop() : queue_.replace_top(flight.entry(entry.slot));
  if (prefetches_) prefetch_steps(entry, position);
  Agent& to = agent(arrival.to);
  const bool local = to.host == simulation_.topology.destinations[index(flight.id.from)].host;
  std::optional<DropReason> by_distance = arrival.by_distance;
  // The receiver of a part decides about the whole message.
  if (simulation_.network.mobility && flight.signal.range > 0 && !MessagePart::of(*flight.body) &&
      simulation_.network.mobility->may_exceed(arrival.slack, arrival.left - flight.signal.queued))
    by_distance = simulation_.network.mobility->loss(flight.signal, to.id, {arrival.leaves, arrival.left}, by_distance);
  const std::optional<DropReason> lost = either_loss(arrival.lost, by_distance);
  const auto feed = [&] { return feed_of(simulation_, flight.id.from, flight.bytes, arrival.leaves, arrival.left); };
  receive(to, {flight.id.with_copy(arrival.copy), flight.body}, flight.bytes, feed, local, lost);
  if (!last) return;
  constexpr std::size_t kKeptArrivalsMax = 64;  // Any slot may get a broadcast, so all would grow in the end.
  if (&arrival != &flight.only && flight.several.capacity() > kKeptArrivalsMax)
    flight.several = std::vector<Flight::Arrival>();
  flight.body.reset();
  flights_.give_back(entry.slot);
}

void ExactExecutor::launch(Agent& from, const Departure& departure) {
  if (simulation_.scenario.network.model == NetworkModel::flow) return launch_flows(from, departure);
  calm_ ? launch_messages<CalmWire>(from, departure) : launch_messages<Wire>(from, departure);
}

template <class AnyWire>
void ExactExecutor::launch_messages(Agent& from, const Departure& departure) {
  note_size(departure.bytes);
  const std::uint32_t slot = flights_.take();
  Flight& flight = flights_[slot];
  flights_.prefetch_next(kUsualFlightBytes);
  Mobility* const mobility = simulation_.network.mobility.get();
  if (mobility) flight.signal = departure.radio ? departure.radio->signal : mobility->signal();
  AnyWire wire(simulation_, from, departure);
  arrivals_.clear();
  if (!departure.to.is_one()) arrivals_.reserve(departure.to.count(from.id));
  const auto launch_to = [&](AgentId id, std::uint32_t) __attribute__((always_inline)) {
    Fate by_distance;
    float slack = 0;
    if (mobility) {
      by_distance = departure.radio ? departure.radio->fate : mobility->fate(id);
      slack = departure.radio ? departure.radio->slack : mobility->latest_slack();
    }

    WireCopy first = wire.next(id, by_distance.delay);
    wire.note_wait_for_order(id, first);
    wire.note_if_unsent(first);
    Flight::Arrival& arrival = arrivals_.emplace_back();  // copying one that was just written stalls the CPU
    arrival.tail = first.tail;
    arrival.to = id;
    arrival.copy = departure.id.copy;
    arrival.slack = slack;
    arrival.leaves = wire.leaves_at();
    arrival.left = wire.left_at();
    if (first.lost || by_distance.lost) {
      arrival.lost = first.lost;
      arrival.by_distance = by_distance.lost;
      first.lost = either_loss(first.lost, by_distance.lost);
    }
    if (!simulation_.network.short_arrivals.admit(wire.arriving())) {
      agent(id).downlink.expect(wire.arriving());
      wire.note_if_cut_off(id, first);
    }
    each_further_copy(first, [&](std::uint32_t copy, Time tail) {
      metrics_.messages_duplicated++;
      arrivals_.push_back({tail, id, copy, std::nullopt, std::nullopt, slack, wire.leaves_at(), wire.left_at()});
    });
  };
  if (departure.to.is_one()) {
    launch_to(departure.to.only(), 0);  // most messages have one receiver, and this saves them a call
  } else {
    departure.to.each(from.id, launch_to);
  }
  const Time begins = std::max(departure.id.departed, from.uplink_free);
  from.uplink_free = wire.free_at();
  note_sending(from, departure, begins, wire.copies(), wire.waited());
  flight.id = departure.id;
  flight.bytes = departure.bytes;
  flight.body = departure.body;
  flight.take_arrivals(arrivals_);
  queue_.push(flight.entry(slot));
}

/// Only SimGrid knows when a flow ends. The send buffer is estimated as if the sender's flows left one after the other
/// and shared no link with the flows of other agents.
void ExactExecutor::buffer_flow(Agent& from, const Agent& to, const Departure& departure) {
  if (from.host == to.host) return;
  const RouteTable& routes = simulation_.topology.routes;
  SerialisationRate rate;
  if (routes.on_demand()) {
    rate = simulation_.topology.route_rate(from.host, to.host);
  } else {
    rate = slower(routes.access[from.host].up, routes.between(from.host, to.host).rate);
  }
  const Time begins = std::max(departure.id.departed, from.sent_until());
  from.held_until = std::min(
      begins +
          simulation_.network.link_faults.rate_of(from.id, AccessDirection::up, rate).crossing(departure.bytes, begins),
      kFarFuture);
}

void ExactExecutor::launch_flows(Agent& from, const Departure& departure) {
  const LinkFaults& faults = simulation_.network.link_faults;
  departure.to.each(from.id, [&](AgentId id, std::uint32_t) {
    buffer_flow(from, agent(id), departure);
    begin_errand(departure.id.departed,
                 {.kind = Errand::Kind::message,
                  .agent = from.id,
                  .to = id,
                  .id = departure.id,
                  .body = departure.body,
                  .request = StartFlow{0, from.host, agent(id).host, departure.bytes},
                  .fate = faults.any() ? faults.judge(*departure.body, departure.id.envelope(id)) : Fate{}});
  });
}

// Errands to SimGrid.

void ExactExecutor::begin_errand(Time at, Errand&& errand) {
  activities_++;
  errand.serial = ++serials_;
  errand.began = at;
  errand.incarnation = agent(errand.agent).incarnation;
  const AgentId asked = errand.agent;
  const std::uint64_t number = errand.id.number;
  const std::uint32_t slot = errands_.take();
  std::visit(Overload{[&](StartCompute& request) { request.ticket = slot; },
                      [&](StartFlow& request) { request.ticket = slot; }, [](auto&) {}},
             errand.request);
  if (auto* compute = std::get_if<StartCompute>(&errand.request)) {
    const auto* parallel = errand.body ? errand.body->as<ParallelNote>() : nullptr;
    compute->threads = parallel ? parallel->threads : 1;
    if (parallel) errand.body = RecordPtr(parallel->note);
  }
  const auto* flow = std::get_if<StartFlow>(&errand.request);
  const bool local = flow && flow->from == flow->to;
  if (flow && simulation_.network.mobility) apply_distance(*simulation_.network.mobility, now_, errand);
  const Duration looping =
      local ? simulation_.network.loopbacks.between(asked, errand.to, flow->from).crossing(flow->bytes) : Duration();
  errands_[slot] = std::move(errand);
  if (local) return finished(slot, at + looping, true, 0);  // never leaves the host
  queue_.push({.time = at, .agent = asked, .what = Occurrence::activity, .slot = slot, .number = number});
}

void ExactExecutor::on_activity(const QueueEntry& entry) {
  Errand& errand = errands_[entry.slot];
  if (errand.kind == Errand::Kind::control) {
    apply_control(errand);
    return errands_.give_back(entry.slot);
  }
  if (errand.kind == Errand::Kind::transfer && ended_.is_down(errand.to)) return refuse_transfer(entry.slot);
  if (const auto* power = std::get_if<SwitchHost>(&errand.request); power && !power->on)
    stop_activities_of(power->host);
  if (const auto* link = std::get_if<SwitchLink>(&errand.request); link && !link->on) end_transfers_on_dead_links();
  if (!is_carried(errand)) requests_.push_back(errand.request);
  if (errand.kind == Errand::Kind::switch_on_off) return errands_.give_back(entry.slot);
  errand.state = Errand::State::running;
  begun_by_.emplace(errand.agent, entry.slot);
  if (errand.kind == Errand::Kind::transfer) sent_to_.emplace(errand.to, entry.slot);
  if (is_carried(errand)) start_transfer(entry.slot);
}

void ExactExecutor::finished(Ticket ticket, Time at, bool completed, std::uint64_t flops_left) {
  CONCLAVE_ASSERT(activities_ > 0);
  note_progress(errands_[ticket], at, flops_left);
  if (!completed && errands_[ticket].state == Errand::State::suspended) return;
  Errand errand = std::move(errands_[ticket]);
  begun_by_.erase({errand.agent, ticket});
  sent_to_.erase({errand.to, ticket});
  errands_.give_back(ticket);
  if (at <= simulation_.ending.last_instant()) activities_--;
  const Time when = std::max(at, now_);
  if (completed && !errand.fate.lost) errand.fate.lost = interruption(errand, when);
  if (errand.kind != Errand::Kind::compute) land_flow(errand, when + errand.fate.delay, completed);
  if (errand.kind == Errand::Kind::message) return;
  const std::uint32_t slot = incoming_.take();
  incoming_[slot] = {{.kind = WaitingInput::Kind::worked,
                      .completed = completed && !errand.fate.lost,
                      .is_transfer = errand.kind == Errand::Kind::transfer,
                      .of = WaitingInput::EndedWork{errand.work, errand.began}},
                     agent(errand.agent).outage,
                     std::nullopt,
                     errand.incarnation};
  queue_.push({.time = when,
               .agent = errand.agent,
               .what = Occurrence::worked,
               .source = errand.work.name,
               .slot = slot,
               .number = errand.work.id});
}

/// A flow is lost if a partition begins while it is leaving, or if its receiver leaves the range. That shows when the
/// flow would have ended.
std::optional<DropReason> ExactExecutor::interruption(const Errand& errand, Time ended) const {
  const auto* flow = std::get_if<StartFlow>(&errand.request);
  if (!flow || flow->from == flow->to) return std::nullopt;
  const RouteTable& routes = simulation_.topology.routes;
  const Time left = routes.on_demand() ? ended : ended - routes.latency(flow->from, flow->to);
  if (errand.signal.range > 0 &&
      simulation_.network.mobility->interrupts(errand.signal, errand.to, {errand.id.departed, left}))
    return DropReason::range;
  if (!simulation_.network.link_faults.judges_messages()) return std::nullopt;
  const Envelope envelope = errand.id.envelope(errand.to, errand.id.departed, left);
  const std::optional<DropReason> lost = simulation_.network.link_faults.interruption(*errand.body, envelope);
  if (lost) simulation_.network.departures.add(envelope);
  return lost;
}

/// Leaves the rest of a computation in its request.
void ExactExecutor::note_progress(Errand& errand, Time at, std::uint64_t flops_left) {
  auto* compute = std::get_if<StartCompute>(&errand.request);
  if (!compute) return;
  const std::uint64_t done = compute->flops - std::min(compute->flops, flops_left);
  compute->flops -= done;
  agent(errand.agent).computed += done;
  if (!errand.body) return;
  for (ComputationReader* reader : simulation_.meters.computation_readers)
    reader->computed(
        at, *errand.body,
        Duration(std::llround(static_cast<double>(done) / simulation_.topology.core_speeds[compute->host] * 1e9)));
}

/// What a flow has carried arrives, all copies of it.
void ExactExecutor::land_flow(const Errand& errand, Time when, bool completed) {
  const bool hosts_on = agent(errand.agent).running && agent(errand.to).running;
  std::optional<DropReason> lost = errand.fate.lost;
  if (!completed)
    lost = hosts_on && errand.state != Errand::State::stopped ? DropReason::link_off : DropReason::host_off;
  const std::uint32_t copies = lost ? 0 : errand.fate.copies;
  metrics_.messages_duplicated += copies;
  for (std::uint32_t copy = 0; copy <= copies; copy++) {
    const std::uint32_t slot = incoming_.take();
    const CopyId id = errand.id.with_copy(copy);
    incoming_[slot] = {
        {.kind = WaitingInput::Kind::message, .of = id, .body = errand.body}, agent(errand.to).outage, lost};
    queue_.push(id.entry(Occurrence::flow, when + errand.fate.gap * copy, errand.to, slot));
  }
}

}  // namespace conclave
