#include "simulator/engine/windowed/windowed.hpp"

#include <algorithm>
#include <stdexcept>

#include "simulator/engine/system/memory.hpp"
#include "simulator/engine/windowed/window_crew.hpp"

namespace conclave {

namespace {

/// True if two messages are of one kind, and so are the messages that they enclose.
bool same_kinds(const Record* a, const Record* b) {
  return a && b ? a->type == b->type && same_kinds(a->enclosed(), b->enclosed()) : a == b;
}

/// Longer than the lookahead if the agents of each host can be interleaved, and that is likely to save time.
Duration window_length(const Simulation& simulation, unsigned threads) {
  // The upper limit bounds the memory for a window's arrivals, which are stored until their slices.
  constexpr std::int64_t kLookaheadsMin = 4, kLookaheadsMax = 128;
  // Each slice begins with a pass over the agents of its host.
  constexpr std::int64_t kAgentsPerHostMax = 32;
  const Duration lookahead = lookahead_of(simulation);
  // Workers divide the agents regardless of their hosts, and an agent in Python can end the run within a lookahead.
  if (threads > 1 || !simulation.scenario.python.empty()) return lookahead;
  const Duration longer =
      std::min({simulation.topology.routes.remote_lookahead, kLookaheadsMax * lookahead, kLookaheadMax});
  return longer >= kLookaheadsMin * lookahead && Colocation(simulation.topology).most() <= kAgentsPerHostMax
             ? longer
             : lookahead;
}

bool has_crash_that_loses_messages(const Simulation& simulation) {
  return std::ranges::any_of(simulation.agents,
                             [](const Agent& each) { return each.process && each.process->may_lose_unsent(); });
}

}  // namespace

Duration lookahead_of(const Simulation& simulation) {
  const Duration most = simulation.scenario.python.empty() ? kLookaheadMax : EarlyEnd::kDelayMax;
  return std::min(simulation.topology.routes.smallest_latency, most);
}

std::optional<std::string> WindowedExecutor::why_not(const Simulation& simulation) {
  const Scenario& scenario = simulation.scenario;
  if (scenario.network.model == NetworkModel::flow) return "messages travel as SimGrid flows";
  for (const LinkFault& fault : scenario.link_faults)
    if (fault.when) return "a link fault asks each message what it is for";
  for (const GroupSection& group : scenario.groups) {
    if (find_component(ProtocolKind::kName, group.protocol.name)->uses_host)
      return "`" + group.protocol.name + "` computes or transfers with SimGrid";
  }
  if (simulation.network.mobility) return "agents have positions";
  if (!simulation.agents.processors.own()) return "agents share the processors of their hosts";
  if (simulation.topology.routes.on_demand()) return "routes are looked up when agents first write to each other";
  if (simulation.topology.routes.smallest_latency < kLookaheadMin)
    return "the smallest latency is below " + text(kLookaheadMin);
  return std::nullopt;
}

WindowedExecutor::WindowedExecutor(Simulation& simulation, Poll poll, unsigned threads)
    : state_{.simulation = simulation,
             .lookahead = window_length(simulation, threads),
             .crashes_lose_messages = has_crash_that_loses_messages(simulation)},
      poll_(std::move(poll)) {
  constexpr std::size_t kWorkersPerThread = 16;
  const std::size_t count =
      std::min<std::size_t>(threads == 1 ? 1 : threads * kWorkersPerThread, simulation.agents.size());
  const std::size_t share = (simulation.agents.size() + count - 1) / count;
  for (std::size_t first = 0; first < simulation.agents.size(); first += share) {
    const auto size = static_cast<std::uint32_t>(std::min(share, simulation.agents.size() - first));
    EventStream& stream = workers_.empty() ? simulation.meters.stream : *simulation.meters.stream.another();
    workers_.push_back(std::make_unique<WindowWorker>(state_, AgentRange{conclave::agent(first), size}, stream, count));
    workers_.back()->prepare_all();
    simulation.meters.unmerged_metrics.push_back(&workers_.back()->metrics);
  }
  if (simulation.network.tcp) core_.emplace(simulation);
  if (workers_.size() > 1) crew_ = std::make_unique<WindowCrew>(workers_.size(), threads);
}

WindowedExecutor::~WindowedExecutor() {
  state_.simulation.meters.unmerged_metrics.clear();
}

/// It never asks anything of SimGrid: see why_not().
void WindowedExecutor::finished(Ticket, Time, bool, std::uint64_t) {}

void WindowedExecutor::conclude() {
  const Time until = last_event();
  for (const auto& worker : workers_) worker->count_unfinished_waits(until);
}

Time WindowedExecutor::last_event() const {
  Time last;
  for (const auto& worker : workers_) last = std::max(last, worker->last_event());
  return last;
}

const TrunkLoads& WindowedExecutor::trunk_loads() {
  for (const auto& worker : workers_) loads_.add(worker->crossings());
  if (const auto& links = state_.simulation.network.shared_links) loads_.add(links->crossings());
  loads_collected_ = now_;
  return loads_;
}

void WindowedExecutor::run_until(Time horizon) {
  HugePageAdvisor heap;
  while (!interrupted_) {
    const std::optional<std::int64_t> window = suspended_at_ ? last_window_ : next_window();
    const Time last = std::min(horizon, state_.simulation.ending.last_instant());
    if (!window || suspended_at_.value_or(Time(state_.lookahead * *window)) > last) break;
    run_window(*window, last);
    heap.cover_growth();
    interrupted_ = interrupted_ || (poll_ && poll_(now_));
  }
  for (const auto& worker : workers_) state_.simulation.meters.metrics.merge(std::exchange(worker->metrics, {}));
}

std::optional<std::int64_t> WindowedExecutor::next_window() const {
  std::optional<std::int64_t> next;
  const auto consider = [&](std::int64_t window) { next = next ? std::min(*next, window) : window; };
  for (const auto& worker : workers_)
    if (const auto due = worker->next_due()) consider(*due);
  std::optional<Time> core_due = core_ ? core_->next_due() : std::nullopt;
  if (const auto& links = state_.simulation.network.shared_links) core_due = links->next_due();
  if (core_due && *core_due <= state_.simulation.ending.stop_at()) consider(state_.window_of(*core_due));
  for (const Lane& lane : state_.lanes) {
    if (lane.entries.empty()) continue;
    const Time soonest = Time(Duration(lane.entries.front().head) + lane.soonest);
    consider(std::max(state_.window_of(soonest), last_window_ + 1));
  }
  return next;
}

void WindowedExecutor::run_window(std::int64_t window, Time last) {
  last_window_ = window;
  const Time begins(state_.lookahead * window);
  const Time ends = std::min(begins + state_.lookahead, state_.simulation.ending.last_instant() + Duration(1));
  now_ = begins;
  state_.interleaves_agents() ? run_interleaved(window, ends, last) : run_workers(window, begins, ends);
  if (PollPace::abandons_window()) {
    interrupted_ = true;
    return state_.simulation.meters.stream.collect();
  }
  merge();
  if (core_) hand_on_bursts(suspended_at_.value_or(ends));
  if (state_.simulation.network.shared_links) run_shared_links(suspended_at_.value_or(ends));
  if (suspended_at_) return state_.simulation.meters.stream.collect();
  if (now_ >= loads_collected_ + kLoadSlice && !state_.simulation.topology.routes.trunks.empty()) trunk_loads();
  drop_landed(begins + state_.lookahead);
  state_.simulation.meters.stream.collect();
  if (state_.simulation.meters.stream.crowded()) state_.simulation.meters.stream.settle(begins + state_.lookahead);
}

/// A pause or the choice of a leader needs all agents at one instant, which can lie inside such a window. The window is
/// then suspended at that instant, and the next call resumes it.
void WindowedExecutor::run_interleaved(std::int64_t window, Time ends, Time last) {
  Time until = std::min(ends, last + Duration(1));
  for (const auto& choice : state_.simulation.agents.leader_choices)
    if (choice->at() > suspended_at_.value_or(now_)) until = std::min(until, choice->at());
  WindowWorker& worker = *workers_.front();
  ran_.assign(1, &worker);
  suspended_at_ ? worker.resume(until) : worker.run_interleaved(window, now_, ends, until);
  suspended_at_ = until < ends ? std::optional(until) : std::nullopt;
}

/// Most windows hold less than it costs to wake the other threads. So after a light one this thread begins alone, and
/// calls them when it has found enough to do.
void WindowedExecutor::run_workers(std::int64_t window, Time begins, Time ends) {
  const bool lanes =
      std::any_of(state_.lanes.begin(), state_.lanes.end(), [](const Lane& lane) { return !lane.entries.empty(); });
  const auto is_due = [&](std::size_t i) { return lanes || workers_[i]->next_due() == window; };
  ran_.clear();
  for (std::size_t i = 0; i < workers_.size(); i++)
    if (is_due(i)) ran_.push_back(workers_[i].get());
  constexpr std::uint64_t kSharedLeast = 64;
  std::size_t alone = 0;
  for (std::uint64_t found = 0; alone < workers_.size() && std::max(found, inputs_) < kSharedLeast; alone++) {
    if (!is_due(alone)) continue;
    workers_[alone]->run(window, begins, ends);
    found += workers_[alone]->inputs();
  }
  if (alone < workers_.size()) {
    each_worker([&](std::size_t i) {
      if (i >= alone && is_due(i)) workers_[i]->run(window, begins, ends);
    });
  }
  inputs_ = 0;
  for (const WindowWorker* worker : ran_) inputs_ += worker->inputs();
}

/// What was sent in the window joins what is in flight. The order here decides nothing: lanes are sorted, queues order
/// by content.
void WindowedExecutor::merge() {
  std::int64_t at_once = 0;
  for (const WindowWorker* worker : ran_) at_once += std::ssize(worker->launched);
  sparse_.clear();
  std::uint64_t& largest = state_.simulation.network.largest_message;
  for (WindowWorker* worker : ran_) {
    largest = std::max(largest, worker->largest_message);
    state_.simulation.network.short_arrivals.merge(worker->short_arrivals);
    for (Broadcast& broadcast : worker->launched) put_in_flight(std::move(broadcast), at_once);
    worker->launched.clear();
  }
  for (Lane& lane : state_.lanes) {
    const auto earlier = [](const Lane::Entry& a, const Lane::Entry& b) { return a.head < b.head; };
    if (!std::is_sorted(lane.entries.begin(), lane.entries.end(), earlier)) {
      std::sort(lane.entries.begin(), lane.entries.end(), earlier);
    }
  }
  std::size_t handed_out = 0;
  for (const WindowWorker* worker : ran_) handed_out += worker->handed_out();
  const auto accept = [&](std::size_t to) {
    for (const SparseBroadcast& sparse : sparse_) workers_[to]->accept(sparse, last_window_ + 1);
    if (handed_out == 0) return;
    for (WindowWorker* from : ran_)
      if (from->handed_out() > 0) workers_[to]->accept(from->outgoing[to]);
  };
  constexpr std::size_t kSharedLeast = 4096;  // fewer take less time than it takes to wake the other threads
  const std::size_t work = handed_out + sparse_.size() * workers_.size();
  if (work >= kSharedLeast) return each_worker(accept);
  for (std::size_t to = 0; work > 0 && to < workers_.size(); to++) accept(to);
}

/// Runs the core links through the window, and gives each event of TCP to the worker of its agent.
void WindowedExecutor::hand_on_bursts(Time ends) {
  const std::size_t share = workers_.front()->size();
  bool any = false;
  const auto hand_on = [&](PostedBurst&& event) {
    workers_[index(event.entry.agent) / share]->accept(std::move(event));
    any = true;
  };
  for (WindowWorker* worker : ran_)
    for (PostedBurst& each : worker->posted)
      each.entry.agent == kNobody ? core_->accept(each) : hand_on(std::move(each));
  accept_segment_batches();
  core_->run(ends, hand_on);
  any = hand_on_segment_batches() || any;
  for (WindowWorker* worker : ran_) worker->posted.clear();
  for (std::size_t i = 0; any && i < workers_.size(); i++) workers_[i]->accepted();
}

/// Gives each batch of TCP the slot of a broadcast, under which its copies reach their receivers.
void WindowedExecutor::accept_segment_batches() {
  for (WindowWorker* worker : ran_) {
    for (SegmentBatch& batch : worker->segment_batches) {
      const std::uint32_t slot = take_slot();
      store(slot, {batch.id, batch.to, batch.bytes, batch.first_leaves, batch.body}, batch.turn);
      core_->batches().accept(std::move(batch), slot);
    }
    worker->segment_batches.clear();
  }
}

/// Returns true if a worker has got a copy.
bool WindowedExecutor::hand_on_segment_batches() {
  auto& [arrivals, last] = core_->batches().output();
  const bool any = !arrivals.empty();
  const std::uint32_t share = workers_.front()->size();
  for (const auto& [at, to, slot] : arrivals) workers_[index(to) / share]->accept_copy(slot, to, at);
  for (const BatchQueue::Arrival& each : last) fanned_.emplace(each.at, each.slot);
  arrivals.clear();
  last.clear();
  return any;
}

/// Runs the shared links through the window, and gives each parcel to the worker of its receiver.
void WindowedExecutor::run_shared_links(Time ends) {
  SharedLinks& links = *state_.simulation.network.shared_links;
  for (WindowWorker* worker : ran_) {
    for (const SenderStop& stop : worker->stops) links.accept(stop);
    for (LinkParcel& parcel : worker->parcels_for_links) links.accept(std::move(parcel));
    for (LinkParcel& parcel : worker->parcels_for_others) deliver(std::move(parcel));
    worker->stops.clear();
    worker->parcels_for_links.clear();
    worker->parcels_for_others.clear();
  }

  links.run(ends, *this);
  if (!std::exchange(has_handed_on_, false)) return;
  for (const auto& worker : workers_) worker->accepted();
  release_batched();
}

WindowWorker& WindowedExecutor::worker_of(AgentId id) {
  has_handed_on_ = true;
  return *workers_[index(id) / workers_.front()->size()];
}

void WindowedExecutor::deliver(LinkParcel&& parcel) {
  WindowWorker& worker = worker_of(parcel.to);
  worker.accept(std::move(parcel));
}

void WindowedExecutor::notify(const QueueEntry& entry) {
  worker_of(entry.agent).accept(entry);
}

/// All batches of a broadcast share one slot, so that its receivers learn only once what it is a vote for.
void WindowedExecutor::deliver_batch(const LinkParcel& batch) {
  BatchedBroadcast& broadcast = *batch.broadcast;
  if (broadcast.slot == BatchedBroadcast::kNoSlot) {
    broadcast.slot = take_slot();
    store(broadcast.slot, {broadcast.id, broadcast.to, broadcast.bytes, broadcast.first_leaves, broadcast.body},
          broadcast.turn);
    batched_.push_back(batch.broadcast);
  }

  const RouteTable& routes = state_.simulation.topology.routes;
  const std::uint32_t zone = state_.simulation.topology.destinations[index(batch.to)].zone;
  const Duration latency =
      routes.access[broadcast.host].up_latency + routes.between_zones(routes.zone[broadcast.host], zone).latency;
  broadcast.last_arrival =
      std::max(broadcast.last_arrival, std::max(batch.left, batch.own_link_left) + latency + state_.extremes.down_most);

  BatchCursor cursor{{}, batch.first_left, batch.spacing(), latency, routes.least_down_latency[zone], broadcast.slot};
  const std::size_t share = workers_.front()->size();
  for (std::span<const AgentId> rest = batch.receivers; !rest.empty(); rest = rest.subspan(cursor.receivers.size())) {
    const AgentId of_next_worker = conclave::agent((index(rest.front()) / share + 1) * share);
    cursor.receivers = {rest.begin(), std::ranges::lower_bound(rest, of_next_worker)};
    worker_of(rest.front()).accept(cursor, last_window_ + 1);
    cursor.earliest_left += cursor.spacing * std::ssize(cursor.receivers);
  }
}

/// Passes on the broadcasts whose batches have all left the shared links. Each costs two checks on average.
void WindowedExecutor::release_batched() {
  if (batched_.size() <= 2 * still_batched_) return;
  std::erase_if(batched_, [this](const std::shared_ptr<BatchedBroadcast>& broadcast) {
    if (broadcast.use_count() > 1) return false;
    fanned_.emplace(broadcast->last_arrival, broadcast->slot);
    return true;
  });
  still_batched_ = batched_.size();
}

/// Calls job(i) for each worker by its place, on all threads.
void WindowedExecutor::each_worker(const std::function<void(std::size_t)>& job) {
  crew_ ? crew_->together(job) : job(0);
}

/// In a lane each receiver looks at a broadcast in every window in which it might come, and that is cheap only where
/// those are few, or one search finds many. `at_once` broadcasts were sent in its window. Nothing but speed hangs on
/// the answer.
bool WindowedExecutor::worth_a_lane(const Broadcast& broadcast, Duration turn, std::int64_t at_once) const {
  constexpr std::int64_t kLooksMost = 8, kFoundLeast = 2;
  const Duration unsure_when = state_.extremes.core_most - state_.extremes.core_least + state_.colocation.most() * turn;
  const Duration unsure_who = unsure_when + state_.extremes.down_most - state_.extremes.down_least +
                              state_.extremes.slowest.of(broadcast.bytes);
  if (unsure_who < state_.lookahead && broadcast.to.count * turn / state_.lookahead < kLooksMost) return true;
  return unsure_when / state_.lookahead < kLooksMost && unsure_who / state_.lookahead < at_once / kFoundLeast;
}

void WindowedExecutor::put_in_flight(Broadcast&& broadcast, std::int64_t at_once) {
  const Agent& from = state_.simulation.agents[broadcast.id.from];
  const Duration turn = serialisation(state_.simulation, from, broadcast.bytes, broadcast.first_leaves);
  const Time head = broadcast.first_leaves + state_.simulation.topology.routes.access[from.host].up_latency;
  const std::uint32_t slot = take_slot();
  if (worth_a_lane(broadcast, turn, at_once)) {
    const std::uint64_t identity = Envelope::identify(from.id, broadcast.id.number);
    lane_of(broadcast, turn)
        .entries.push_back({nanoseconds(head), index(from.id), from.host, slot, identity, broadcast.id.departed});
  } else {
    sparse_.push_back({head, turn, from.host, slot});
    const Duration latest =
        state_.extremes.core_most + state_.extremes.down_most + state_.extremes.slowest.of(broadcast.bytes);
    // Its cursors advance in the next window at the earliest, even if all receivers are on the sender's host.
    fanned_.emplace(std::max(head + broadcast.to.count * turn + latest, now_ + state_.lookahead), slot);
  }
  expect_arrivals(broadcast, turn);
  store(slot, std::move(broadcast), turn);
}

std::uint32_t WindowedExecutor::take_slot() {
  const std::uint32_t slot = state_.broadcasts.take();
  if (slot > kSlotMask) throw std::length_error("more broadcasts are in flight than can be told apart");
  return slot;
}

void WindowedExecutor::store(std::uint32_t slot, Broadcast&& broadcast, Duration turn) {
  state_.turns.resize(state_.broadcasts.made());
  state_.turns[slot] = turn;
  state_.notices.resize(state_.broadcasts.made());
  state_.notices[slot] = Notice::of(broadcast);
  state_.broadcasts[slot] = std::move(broadcast);
}

/// Lets the receivers' links keep enough history for a broadcast.
void WindowedExecutor::expect_arrivals(const Broadcast& broadcast, Duration turn) {
  Simulation& simulation = state_.simulation;
  if (simulation.network.short_arrivals.admit(std::max(turn, state_.extremes.slowest.of(broadcast.bytes)))) return;

  ExpectedBroadcasts& known = expected_[{broadcast.to.first, broadcast.to.count}];
  if (broadcast.bytes <= known.bytes && turn <= known.turn) return;
  known = {std::max(known.bytes, broadcast.bytes), std::max(known.turn, turn)};

  for (const AgentId id : broadcast.to) {
    const Duration arriving = std::max(turn, simulation.topology.destinations[index(id)].down.of(broadcast.bytes));
    simulation.agents[id].downlink.expect(arriving);
  }
}

Lane& WindowedExecutor::lane_of(const Broadcast& broadcast, Duration turn) {
  for (Lane& lane : state_.lanes) {
    if (lane.to == broadcast.to && lane.bytes == broadcast.bytes && lane.serialisation == turn &&
        same_kinds(lane.sample.get(), broadcast.body.get())) {
      return lane;
    }
  }
  Lane lane{.to = broadcast.to,
            .sample = broadcast.body,
            .bytes = broadcast.bytes,
            .serialisation = turn,
            .soonest = Duration::max()};
  const RouteTable& routes = state_.simulation.topology.routes;
  Duration core_least = Duration::max(), core_most{};
  for (const RouteTable::Core& core : routes.core) {
    core_least = std::min(core_least, core.latency);
    core_most = std::max(core_most, core.latency + core.rate.of(lane.bytes));
  }
  for (const AgentId id : lane.to) {
    const Access& access = routes.access[state_.simulation.agents[id].host];
    lane.soonest = std::min(lane.soonest, access.down_latency + core_least);
    lane.latest = std::max(lane.latest, access.down_latency + core_most + access.down.of(lane.bytes));
  }
  lane.latest += turn * (static_cast<std::int64_t>(lane.to.count) + 1);
  return state_.lanes.emplace_back(std::move(lane));
}

/// Frees the slot of a broadcast that has passed all links. False if it still waits for a busy agent.
bool WindowedExecutor::release(std::uint32_t slot) {
  if (std::any_of(workers_.begin(), workers_.end(), [&](const auto& worker) { return worker->holds(slot); }))
    return false;
  state_.broadcasts[slot].body.reset();
  state_.broadcasts.give_back(slot);
  return true;
}

/// Lets go of the broadcasts that no receiver still waits for.
void WindowedExecutor::drop_landed(Time before) {
  Time busy_until;
  for (const auto& worker : workers_) busy_until = std::max(busy_until, worker->links_busy_until());
  // Copies that are late by one window have no note of their own.
  const Time held_back = state_.simulation.network.link_faults.any() ? before + state_.lookahead - Duration(1) : Time();
  const auto wait_for_late = [&](std::uint32_t slot) {
    Time late_until = held_back;
    for (const auto& worker : workers_) late_until = std::max(late_until, worker->late_until(slot));
    late_.emplace(late_until, slot);
  };
  for (; !fanned_.empty() && fanned_.begin()->first < before; fanned_.erase(fanned_.begin()))
    wait_for_late(fanned_.begin()->second);
  for (Lane& lane : state_.lanes) {
    const std::int64_t oldest = nanoseconds(before - lane.latest);
    const auto first = std::find_if(lane.entries.begin(), lane.entries.end(),
                                    [&](const Lane::Entry& entry) { return entry.head >= oldest; });
    for (auto entry = lane.entries.begin(); entry != first; ++entry) wait_for_late(entry->broadcast);
    lane.entries.erase(lane.entries.begin(), first);
  }
  for (; !late_.empty() && late_.begin()->first < before; late_.erase(late_.begin()))
    landed_.push_back({busy_until, late_.begin()->second});
  for (; !landed_.empty() && landed_.front().busy_until < before; landed_.pop_front())
    held_.push_back(landed_.front().broadcast);
  if (held_.size() > 2 * still_held_) {  // so each broadcast costs two checks on average
    std::erase_if(held_, [this](std::uint32_t slot) { return release(slot); });
    still_held_ = held_.size();
  }
  // Lanes of sizes that are no longer sent would only be walked past.
  constexpr std::size_t kLanesKept = 16;
  if (state_.lanes.size() > kLanesKept)
    std::erase_if(state_.lanes, [](const Lane& lane) { return lane.entries.empty(); });
}

}  // namespace conclave
