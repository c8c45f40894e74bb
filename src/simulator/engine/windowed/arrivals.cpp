#include "simulator/engine/windowed/arrivals.hpp"

namespace conclave {

void Arrivals::open(Time begins, Time ends) {
  window_ = state_.window_of(begins);
  begins_ = begins;
  ends_ = ends;
  choose_lanes();
  late_.open(window_);
  sparse_.open(window_);
  std::uint32_t first = index(agents_.first) + agents_.count;
  std::uint32_t last = index(agents_.first);
  const auto reach = [&](const AgentRange& to) {
    first = std::min(first, std::max(index(to.first), index(agents_.first)));
    last = std::max(last, std::min(index(to.first) + to.count, index(agents_.first) + agents_.count));
  };
  for (const Audience& audience : audiences_)
    for (const Audience::Member& member : audience.lanes) reach(member.reached);
  reached_ = {AgentId{first}, first < last ? last - first : 0};
  for (Audience& audience : audiences_) count_before(audience, first);
  find_next();
}

void Arrivals::choose_lanes() {
  audiences_.clear();
  for (const Lane& lane : state_.lanes) {
    const AgentRange reached = lane.reached(begins_, ends_, state_.colocation.most());
    if (reached.count == 0) continue;
    auto audience =
        std::find_if(audiences_.begin(), audiences_.end(), [&](const Audience& known) { return known.to == lane.to; });
    if (audience == audiences_.end()) audience = audiences_.insert(audience, Audience{lane.to, {}, {}});
    const auto earlier = [](const Lane::Entry& a, const Lane::Entry& b) { return a.departed < b.departed; };
    const auto [first, last] = std::minmax_element(lane.entries.begin(), lane.entries.end(), earlier);
    audience->lanes.push_back({lane, reached, first->departed, last->departed});
  }
}

void Arrivals::count_before(Audience& audience, std::uint32_t first) const {
  if (state_.colocation.most() == 1 || reached_.count == 0) return;
  audience.before.assign(simulation_.topology.routes.access.size(), 0);
  for (std::uint32_t i = index(audience.to.first); i < first; i++)
    audience.before[simulation_.topology.destinations[i].host]++;
}

void Arrivals::search(const Agent& to) {
  if (reached_.contains(to.id)) {
    for (Audience& audience : audiences_) {
      if (!audience.to.contains(to.id)) continue;
      for (const Audience::Member& member : audience.lanes)
        if (member.reached.contains(to.id)) gather(member, audience.before, to);
      if (!audience.before.empty()) audience.before[to.host]++;
    }
    reached_ = {agent(index(to.id) + 1), reached_.count - 1};
  }
  late_.collect(to.id, keys_);
  if (sparse_.next() == to.id) sparse_.collect(keys_);
  if (const Duration length = ends_ - begins_; length < state_.lookahead) [[unlikely]] {
    // Copies were filed for this window before an agent ended the run.
    std::erase_if(keys_,
                  [length](std::uint64_t key) { return static_cast<std::int64_t>(key >> 32) >= length.count(); });
  }
  find_next();
  if (keys_.size() > 1) order();
}

/// Appends a key for each broadcast of the lane that reaches `to` in the window.
void Arrivals::gather(const Audience::Member& member, const std::vector<std::uint32_t>& before, const Agent& to) {
  const Lane& lane = member.lane;
  const RouteTable& routes = simulation_.topology.routes;
  const std::uint32_t zone = routes.zone[to.host];
  const Access& access = routes.access[to.host];
  const Duration slowest_end = std::max(lane.serialisation, access.down.of(lane.bytes));
  after_head_.resize(routes.zones);
  Duration least = Duration::max(), most = Duration::zero();
  for (std::uint32_t from = 0; from < routes.zones; from++) {
    const RouteTable::Core& core = routes.core[from * routes.zones + zone];
    const Duration after = core.latency + access.down_latency + std::max(slowest_end, core.rate.of(lane.bytes));
    after_head_[from] = after.count();
    least = std::min(least, after);
    most = std::max(most, after);
  }
  const std::int64_t rank = lane.to.rank(to.id);
  const std::int64_t turn = lane.serialisation.count();
  const std::int64_t begins = nanoseconds(begins_);
  const std::int64_t first_head = begins - rank * turn - most.count();
  const std::int64_t last_head =
      nanoseconds(ends_) - least.count() - std::max<std::int64_t>(0, rank - state_.colocation.most()) * turn;
  const auto earlier = [](const Lane::Entry& entry, std::int64_t head) { return entry.head < head; };
  const auto first = std::lower_bound(lane.entries.begin(), lane.entries.end(), first_head, earlier);
  const auto last = std::lower_bound(first, lane.entries.end(), last_head, earlier);
  const std::span entries(first, last);
  const std::int64_t base = rank * turn - begins;
  const std::uint32_t self = index(to.id);
  if (before.empty() && routes.zones == 1) {  // mostly
    const std::uint32_t group = index(lane.to.first);
    const std::int64_t same = base + after_head_.front();
    return collect(
        member, entries, to.id,
        [=](const Lane::Entry& entry) { return entry.head + same - (entry.from < self && entry.from >= group) * turn; },
        [=](const Lane::Entry& entry) { return entry.from == self; });
  }
  const auto offset = [&](const Lane::Entry& entry) {
    const std::int64_t skipped =
        before.empty() ? entry.from < self && entry.from >= index(lane.to.first) : before[entry.host];
    return entry.head + base - skipped * turn + after_head_[routes.zone[entry.host]];
  };
  const auto elsewhere = [&](const Lane::Entry& entry) {  // over the loopback, or not at all
    return before.empty() ? entry.from == self : entry.host == to.host;
  };
  collect(member, entries, to.id, offset, elsewhere);
}

/// `offset` says when in the window an entry arrives, if it does; `elsewhere` is true for one that comes another way.
template <class Offset, class Elsewhere>
void Arrivals::collect(const Audience::Member& member, std::span<const Lane::Entry> entries, AgentId to,
                       const Offset& offset, const Elsewhere& elsewhere) {
  const auto length = static_cast<std::uint64_t>((ends_ - begins_).count());
  if (simulation_.network.link_faults
          .judges_messages()) {  // those that would arrive in the window are judged many at a time
    judged_.to = to;
    judged_.first_departs = member.first_departed;
    const bool timed = simulation_.network.link_faults.waiting_matters(member.first_departed, ends_);
    judged_.last_departs = timed ? ends_ : member.last_departed;
    judged_.turn = timed ? std::optional(member.lane.serialisation) : std::nullopt;
    while (!entries.empty()) {
      const std::span batch = entries.first(std::min(entries.size(), CopyBatch::kMost));
      entries = entries.subspan(batch.size());
      std::size_t count = 0;
      for (const Lane::Entry& entry : batch) {
        const std::int64_t due = offset(entry);
        judged_.from[count] = AgentId{entry.from};
        judged_.identity[count] = entry.identity;
        judged_.departs[count] = entry.departed;
        judged_.arrives[count] = due;
        slots_judged_[count] = entry.broadcast;
        count += static_cast<std::uint64_t>(due) < length && !elsewhere(entry);
      }
      judged_.count = count;
      for (std::size_t i = 0; timed && i < count; i++)
        judged_.leaves[i] = state_.leaves(state_.broadcasts[slots_judged_[i]], to, member.lane.serialisation);
      simulation_.network.link_faults.judge(*member.lane.sample, judged_);
      sentence();
    }
    return;
  }
  std::size_t found = keys_.size();
  keys_.resize(found + entries.size());
  for (const Lane::Entry& entry : entries) {
    const std::int64_t due = offset(entry);
    keys_[found] = static_cast<std::uint64_t>(due) << 32 | entry.broadcast;
    found += static_cast<std::uint64_t>(due) < length && !elsewhere(entry);
  }
  keys_.resize(found);
}

/// Every copy is written to both lists, and stays in one: no branch would guess in which.
void Arrivals::sentence() {
  const std::int64_t length = (ends_ - begins_).count();
  const std::size_t count = judged_.count;
  std::size_t late = 0;
  std::size_t found = keys_.size();
  keys_.resize(found + count);
  std::uint64_t* const keys = keys_.data();
  std::int64_t latest = 0;
  for (std::size_t i = 0; i < count; i++) {
    const std::int64_t offset = judged_.arrives[i];
    const std::uint64_t key = static_cast<std::uint64_t>(offset) << 32 | copy_judged(i);
    keys[found] = key;
    late_keys_[late] = key;
    found += offset < length;
    late += offset >= length;
    latest = std::max(latest, offset);
  }
  keys_.resize(found);
  if (late == 0) return;
  const std::int64_t lookahead = state_.lookahead.count();
  if (latest >= 2 * lookahead || latest > (simulation_.ending.stop_at() - begins_).count()) return hold_back();
  // Mostly all of them come in the next window.
  for (std::size_t i = 0; i < late; i++) late_keys_[i] -= static_cast<std::uint64_t>(lookahead) << 32;
  late_.keep(window_ + 1, judged_.to, {late_keys_.data(), late});
}

/// Writes copies down for the windows in which they will arrive.
void Arrivals::hold_back() {
  const std::int64_t length = (ends_ - begins_).count();
  const std::int64_t lookahead = state_.lookahead.count();
  const std::int64_t last_seen = (simulation_.ending.stop_at() - begins_).count();
  late_until_.resize(state_.broadcasts.made());
  for (std::size_t i = 0; i < judged_.count; i++) {
    const std::int64_t offset = judged_.arrives[i];
    if (offset < length || offset > last_seen) continue;
    Time& late_until = late_until_[slots_judged_[i]];
    late_until = std::max(late_until, begins_ + Duration(offset));
    const std::int64_t windows = std::max<std::int64_t>(1, offset / lookahead);
    const std::uint64_t key = static_cast<std::uint64_t>(offset - windows * lookahead) << 32 | copy_judged(i);
    late_.keep(window_ + windows, judged_.to, {&key, 1});
  }
}

void Arrivals::order() {
  sort_by_offset(keys_, room_, [this](std::uint64_t a, std::uint64_t b) {
    const CopyId& first = state_.broadcasts[a & kSlotMask].id;
    const CopyId& second = state_.broadcasts[b & kSlotMask].id;
    return std::tie(first.from, first.number, first.copy) < std::tie(second.from, second.number, second.copy);
  });
}

}  // namespace conclave
