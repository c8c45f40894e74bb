#include "simulator/engine/windowed/sparse_broadcasts.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <numeric>
#include <span>

namespace conclave {

/// More latency classes need more cursors, but wider classes store more copies ahead of their window.
void SparseBroadcasts::form_classes() {
  constexpr std::int64_t kClassesPerZone = 32;
  const auto& destinations = state_.simulation.topology.destinations;
  Duration width = state_.lookahead;
  for (const AgentId id : agents_) width = std::max(width, destinations[index(id)].down_latency / kClassesPerZone);

  std::map<std::pair<std::uint32_t, std::int64_t>, std::uint32_t> known;
  for (const AgentId id : agents_) {
    const Destination& to = destinations[index(id)];
    const auto [place, is_new] = known.try_emplace({to.zone, to.down_latency / width}, classes_.size());
    if (is_new) classes_.push_back({to.zone, to.down_latency, to.down, {}});
    LatencyClass& latency_class = classes_[place->second];
    latency_class.down_latency = std::min(latency_class.down_latency, to.down_latency);
    latency_class.down = faster(latency_class.down, to.down);
    latency_class.receivers.push_back(id);
  }
}

void SparseBroadcasts::add(const SparseBroadcast& sparse, std::int64_t window) {
  const AgentRange to = state_.broadcasts[sparse.slot].to;
  const std::uint32_t first = std::max(index(to.first), index(agents_.first));
  const std::uint32_t end = std::min(index(to.first) + to.count, index(agents_.first) + agents_.count);
  if (first >= end) return;

  if (classes_.empty()) form_classes();
  if (recent_.empty()) recent_.resize(kRecent);
  for (std::uint32_t latency_class = 0; latency_class < classes_.size(); latency_class++)
    start_cursor(sparse, latency_class, window);
}

void SparseBroadcasts::add(const BatchCursor& batch, std::int64_t window) {
  if (recent_.empty()) recent_.resize(kRecent);
  const Time due = batch.earliest_left + batch.latency + batch.least_down_latency;
  page(std::max(window, state_.window_of(due)), batch.receivers.front()).batches.push_back(batch);
}

void SparseBroadcasts::add_copy(std::uint32_t slot, AgentId to, Time at) {
  if (recent_.empty()) recent_.resize(kRecent);
  const std::int64_t window = state_.window_of(at);
  const Duration offset = at - Time(state_.lookahead * window);
  page(window, to).copies.push_back({to, static_cast<std::uint32_t>(offset.count()), slot});
}

void SparseBroadcasts::start_cursor(const SparseBroadcast& sparse, std::uint32_t latency_class, std::int64_t window) {
  const AgentRange to = state_.broadcasts[sparse.slot].to;
  const std::vector<AgentId>& receivers = classes_[latency_class].receivers;
  const auto first = std::lower_bound(receivers.begin(), receivers.end(), to.first);
  if (first == receivers.end() || !to.contains(*first)) return;

  const Time due =
      soonest(sparse, classes_[latency_class]) + state_.colocation.turns_before(*first, to, sparse.host) * sparse.turn;
  page(std::max(window, state_.window_of(due)), *first)
      .cursors.push_back({sparse, latency_class, static_cast<std::uint32_t>(first - receivers.begin())});
}

/// No receiver of the latency class would have the first copy before this time.
Time SparseBroadcasts::soonest(const SparseBroadcast& sparse, const LatencyClass& latency_class) const {
  const RouteTable& routes = state_.simulation.topology.routes;
  const RouteTable::Core& core = routes.between_zones(routes.zone[sparse.host], latency_class.zone);
  const Duration slowest =
      std::max(sparse.turn, slower(core.rate, latency_class.down).of(state_.broadcasts[sparse.slot].bytes));
  return sparse.head + core.latency + latency_class.down_latency + slowest;
}

SparseBroadcasts::Pages::pointer& SparseBroadcasts::recent(Place place) {
  static_assert(std::has_single_bit(kRecent));
  // The pages of near windows lie side by side, so they do not collide. An odd stride reaches the whole table.
  const std::size_t stride = (agents_.count / kPart + 1) | 1;
  return recent_[(static_cast<std::size_t>(place.first) * stride + place.second) & (recent_.size() - 1)];
}

SparseBroadcasts::Page& SparseBroadcasts::page(std::int64_t window, AgentId to) {
  const Place place{window, agents_.rank(to) / kPart};
  if (const Pages::pointer found = recent(place); found && found->first == place) return found->second;

  Pages::value_type& found = *pages_.try_emplace(place).first;
  // Jitter with short windows spreads copies over thousands of pages at a time. A search in the map for each copy
  // would be the largest cost of such a run.
  if (pages_.size() > recent_.size() / 2) {
    recent_.assign(recent_.size() * 2, nullptr);
    for (Pages::value_type& each : pages_) recent(each.first) = &each;
  }
  recent(place) = &found;
  return found.second;
}

/// Files a copy that would arrive at this time but for link rules. Requires a receiver of the open page.
[[gnu::always_inline]] inline void SparseBroadcasts::arrive(std::uint32_t slot, AgentId to, Time leaves, Duration turn,
                                                            Time at) {
  const Simulation& simulation = state_.simulation;
  std::uint32_t fate_and_slot = slot;
  if (simulation.network.link_faults.judges_messages()) {
    const Broadcast& broadcast = state_.broadcasts[slot];
    const Fate fate =
        simulation.network.link_faults.judge(*broadcast.body, broadcast.id.envelope(to, leaves, leaves + turn));
    if (fate.lost) fate_and_slot |= (1 + static_cast<std::uint32_t>(*fate.lost)) << kSlotBits;
    at += fate.delay;
    if (at <= simulation.ending.stop_at()) late_until_[slot] = std::max(late_until_[slot], at);
  }

  if (at > simulation.ending.stop_at()) return;
  const Duration offset = at - begins_;
  if (offset < state_.lookahead) {
    copies_.emplace_back() = {to, static_cast<std::uint32_t>(offset.count()), fate_and_slot};
  } else {
    page(window_ + offset / state_.lookahead, to)
        .copies.push_back({to, static_cast<std::uint32_t>((offset % state_.lookahead).count()), fate_and_slot});
  }
}

/// Goes from receiver to receiver until the next one belongs on another page.
void SparseBroadcasts::advance(Cursor cursor, std::uint32_t part) {
  const Simulation& simulation = state_.simulation;
  const SparseBroadcast& sparse = cursor.sparse;
  const LatencyClass& latency_class = classes_[cursor.latency_class];
  const Broadcast& broadcast = state_.broadcasts[sparse.slot];
  const RouteTable::Core core =
      simulation.topology.routes.between_zones(simulation.topology.routes.zone[sparse.host], latency_class.zone);
  const Time first_due = soonest(sparse, latency_class), ends = begins_ + state_.lookahead;
  const std::span<const AgentId> colocated = state_.colocation.among(broadcast.to, sparse.host);
  auto local = std::lower_bound(colocated.begin(), colocated.end(), latency_class.receivers[cursor.next]);

  for (; cursor.next < latency_class.receivers.size() && broadcast.to.contains(latency_class.receivers[cursor.next]);
       cursor.next++) {
    const AgentId id = latency_class.receivers[cursor.next];
    const Destination& to = simulation.topology.destinations[index(id)];
    if (to.host == sparse.host) continue;
    while (local != colocated.end() && *local < id) ++local;
    const Duration waited = (broadcast.to.rank(id) - (local - colocated.begin())) * sparse.turn;

    if (first_due + waited >= ends || agents_.rank(id) / kPart != part)
      return page(std::max(window_, state_.window_of(first_due + waited)), id).cursors.push_back(cursor);
    const Duration slowest = std::max(sparse.turn, slower(core.rate, to.down).of(broadcast.bytes));
    arrive(sparse.slot, id, broadcast.first_leaves + waited, sparse.turn,
           sparse.head + waited + core.latency + to.down_latency + slowest);
  }
}

void SparseBroadcasts::advance(BatchCursor batch, std::uint32_t part) {
  const std::vector<Destination>& destinations = state_.simulation.topology.destinations;
  const Broadcast& broadcast = state_.broadcasts[batch.slot];
  const Duration turn = state_.turns[batch.slot];
  const Time ends = begins_ + state_.lookahead;
  const std::span<const AgentId> colocated =
      state_.colocation.among(broadcast.to, destinations[index(broadcast.id.from)].host);
  auto local = colocated.begin();

  for (; !batch.receivers.empty(); batch.receivers = batch.receivers.subspan(1)) {
    const AgentId id = batch.receivers.front();
    while (local != colocated.end() && *local < id) ++local;
    const Time own_link_left =
        broadcast.first_leaves + (broadcast.to.rank(id) - (local - colocated.begin()) + 1) * turn;
    const Time left = std::max(own_link_left, batch.earliest_left);

    const Time due = left + batch.latency + batch.least_down_latency;
    if (due >= ends || agents_.rank(id) / kPart != part)
      return page(std::max(window_, state_.window_of(due)), id).batches.push_back(batch);
    arrive(batch.slot, id, left - turn, turn, left + batch.latency + destinations[index(id)].down_latency);
    batch.earliest_left += batch.spacing;
  }
}

void SparseBroadcasts::open(std::int64_t window) {
  window_ = window;
  begins_ = Time(state_.lookahead * window);
  turn_pages();
}

/// Opens pages until one has a copy for this window, or the window has no more.
void SparseBroadcasts::turn_pages() {
  copies_.clear();
  while (copies_.empty() && first() == window_) {
    const auto open = pages_.extract(pages_.begin());
    recent(open.key()) = nullptr;
    if (state_.simulation.network.link_faults.judges_messages()) late_until_.resize(state_.broadcasts.made());
    copies_ = open.mapped().copies;
    for (const Cursor& cursor : open.mapped().cursors) advance(cursor, open.key().second);
    for (const BatchCursor& batch : open.mapped().batches) advance(batch, open.key().second);
  }

  taken_ = 0;
  order_copies();
}

void SparseBroadcasts::order_copies() {
  constexpr std::size_t kComparedMost = 12;  // Up to this many copies are sorted faster by comparison than by counting.
  if (copies_.size() <= kComparedMost)
    return std::sort(copies_.begin(), copies_.end(), [](const Copy& a, const Copy& b) { return a.to < b.to; });

  std::array<std::uint32_t, kPart + 1> first{};
  for (const Copy& copy : copies_) first[agents_.rank(copy.to) % kPart + 1]++;
  std::partial_sum(first.begin(), first.end(), first.begin());
  scratch_.resize(copies_.size());
  for (const Copy& copy : copies_) scratch_[first[agents_.rank(copy.to) % kPart]++] = copy;
  copies_.swap(scratch_);
}

void SparseBroadcasts::collect(std::vector<std::uint64_t>& keys) {
  for (const AgentId to = next(); next() == to; taken_++)
    keys.push_back(std::uint64_t{copies_[taken_].offset} << 32 | copies_[taken_].fate_and_slot);
  if (taken_ == copies_.size()) turn_pages();
}

}  // namespace conclave
