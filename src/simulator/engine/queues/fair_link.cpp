#include "simulator/engine/queues/fair_link.hpp"

#include <utility>

#include "core/assert.hpp"
#include "core/containers/prefetch.hpp"
#include "simulator/engine/queues/packet_limits.hpp"
#include "simulator/engine/queues/slot_list.hpp"

namespace conclave {

namespace {

/// The bodies are estimated again once the share has changed by this many percent. That needs a fixed part of them to
/// come or go, so each body pays for a fixed number of revisions.
constexpr std::uint64_t kShareChangePercent = 130;
/// A body gets a revision if its end has moved by this many percent of its remaining time.
constexpr std::int64_t kRevisionPercent = 15;

/// Does what std::push_heap does, but writes the entry only once. Copying one that was just written stalls the CPU.
template <class Entry>
[[gnu::always_inline]] inline void push_on_heap(std::vector<Entry>& heap, const Entry& entry) {
  std::size_t hole = heap.size();
  heap.emplace_back();
  for (; hole > 0 && heap[(hole - 1) / 2] < entry; hole = (hole - 1) / 2) heap[hole] = heap[(hole - 1) / 2];
  heap[hole] = entry;
}

template <class Entry>
[[gnu::always_inline]] inline Entry pop_from_heap(std::vector<Entry>& heap) {
  const Entry entry = heap.front();
  if (heap.size() > 1) std::pop_heap(heap.begin(), heap.end());
  heap.pop_back();
  return entry;
}

/// Most weights are 1, which needs no division of 128 bits.
FairLink::Tag share_of_work(FairLink::Tag work, std::uint64_t weight) {
  return weight == 1 ? work : work / weight;
}

}  // namespace

void FairLink::restart(Time at, const LinkRate& rate, Duration offset, bool gives_estimates) {
  CONCLAVE_ASSERT(idle());
  clock_ = at;
  rate_ = rate;
  offset_ = offset;
  gives_estimates_ = gives_estimates;
  told_weight_ = 0;
  work_left_ = 0;
  lowest_.changed.clear();
  for (Level& each : higher_) each.changed.clear();
  if (empty()) {
    clear_and_trim(lowest_.turns);
    for (Level& each : higher_) clear_and_trim(each.turns);
    clear_and_trim(bodies_);
    clear_and_trim(free_);
  }

  // With the present rate as the reference, a lone message is exact to the nanosecond. An instant one measures nothing.
  LinkRate::Period period = rate.at(at + offset);
  const bool is_steady = period.until == kNever;
  while (period.rate == SerialisationRate::instant() && period.until != kNever) period = rate.at(period.until);
  reference_ = period.rate;
  capacity_ = kReference;
  rate_changes_ = is_steady ? kNever : at;
  follow_rate();
}

[[gnu::noinline]] const FairLink::Level& FairLink::higher_level(std::uint8_t priority) const {
  static const Level kUnused;
  return priority <= higher_.size() ? higher_[priority - 1U] : kUnused;
}

[[gnu::noinline]] FairLink::Level& FairLink::higher_level(std::uint8_t priority) {
  if (priority > higher_.size()) higher_.resize(priority);
  return higher_[priority - 1U];
}

void FairLink::prefetch() const {
  prefetch_bytes(bodies_.data(), sizeof(Body));
  prefetch_bytes(free_.data());
  prefetch_bytes(lowest_.turns.data(), 2 * sizeof(Turn));
  prefetch_bytes(gives_estimates_ ? static_cast<const void*>(lowest_.sharing.data()) : lowest_.paced_ends.data());
  prefetch_bytes(gives_estimates_ ? static_cast<const void*>(lowest_.changed.data()) : lowest_.paced_rates.data());
}

bool FairLink::is_contended(std::uint8_t priority) const {
  const Level& of = level(priority);
  return of.weight > 0 || (of.packets > 0 && (of.latest_packet > of.virtual_time || bodies_left_ > paced_));
}

// Time.

void FairLink::advance(Time now) {
  while (clock_ < now && !idle() && !has_due_packet() && !has_estimates()) {
    const Duration to_turn = time_to_turn();
    const Duration step = std::min({to_turn, time_to_paced_end(), rate_changes_ - clock_, now - clock_});
    spend(step, step == to_turn);
    clock_ += step;
    follow_rate();
    settle();
  }
}

/// Each nanosecond goes to the sharing bodies, to the paced ones, or to `unused_`.
void FairLink::spend(Duration step, bool reaches_turn) {
  const auto work_at = [step](std::uint64_t rate) {
    return static_cast<Tag>(Wide(step.count()) * rate >> (kRateBits - kTagBits));
  };

  Level& top = level(top_);
  const std::uint64_t rate = spare();
  pause(top_, step);
  if (top.weight == 0) {
    top.owed = reaches_turn ? 0 : std::max<Tag>(top.owed - work_at(rate), 0);
    unused_ += work_at(rate);
    work_left_ -= work_at(capacity_ - rate);
    note_busy(work_at(capacity_ - rate));
    return;
  }

  top.virtual_time = reaches_turn ? top.turns.front().tag : top.virtual_time + share_of_work(work_at(rate), top.weight);
  work_left_ -= work_at(capacity_);
  busy_ += Tag{step.count()} << kTagBits;
}

/// Stops the paced bodies of so many of the lowest priorities for a time.
void FairLink::pause(std::uint8_t priorities, Duration step) {
  for (std::uint8_t priority = 0; priority < priorities; priority++) {
    Level& of = level(priority);
    if (of.paced == 0) continue;
    of.paused += step;
    if (priority > 0) of.owed += Tag{step.count()} * of.reserved >> (kRateBits - kTagBits);
  }
}

void FairLink::note_busy(Tag work) {
  busy_ += capacity_ == kReference ? work : (work << kRateBits) / capacity_;
}

void FairLink::occupy_until(Time until) {
  CONCLAVE_ASSERT(until >= clock_);
  const Duration step = until - std::exchange(clock_, until);
  if (paced_ == 0) return follow_rate();

  pause(static_cast<std::uint8_t>(highest() + 1), step);
  follow_rate();
  find_top();
}

std::uint64_t FairLink::capacity_at(SerialisationRate rate) const {
  constexpr std::uint64_t kMeasuredBytes = 1 << 23, kCapacityMax = std::uint64_t{1} << 62;
  const auto usual = static_cast<Wide>(reference_.of(kMeasuredBytes).count());
  const auto takes = static_cast<Wide>(rate.of(kMeasuredBytes).count());
  if (takes == 0) return kCapacityMax;
  return static_cast<std::uint64_t>(std::clamp<Wide>((usual << kRateBits) / takes, 1, kCapacityMax));
}

void FairLink::follow_rate() {
  if (clock_ < rate_changes_) return;
  const LinkRate::Period period = rate_.at(clock_ + offset_);
  rate_changes_ = period.until == kNever ? kNever : period.until - offset_;
  capacity_ = capacity_at(period.rate);
  share_fastest();
}

Duration FairLink::time_for(Tag work, std::uint64_t rate) {
  if (work <= 0) return {};
  const Wide scaled = static_cast<Wide>(work) << (kRateBits - kTagBits);
  const Wide ns = rate == kReference ? (scaled + kReference / 2) >> kRateBits
                                     : (scaled + rate / 2) / std::max<std::uint64_t>(rate, 1);
  return Duration(static_cast<std::int64_t>(std::clamp<Wide>(ns, 1, nanoseconds(kFarFuture))));
}

Duration FairLink::time_until(const Level& of, Tag tag) const {
  return time_for((tag - of.virtual_time) * std::max<std::uint64_t>(of.weight, 1), spare());
}

Duration FairLink::time_to_turn() const {
  const Level& top = level(top_);
  if (top.weight > 0) return time_until(top, top.turns.front().tag);
  return top.owed > 0 ? time_for(top.owed, spare()) : Duration::max();
}

Duration FairLink::time_to_paced_end() const {
  Duration least = Duration::max();
  for (std::uint8_t priority = top_; priority <= highest(); priority++)
    if (const Level& of = level(priority); of.paced > 0)
      least = std::min(least, Time(Duration(of.paced_ends.front().key)) + of.paused - clock_);
  return least;
}

Time FairLink::next_due() const {
  if (has_due_packet() || has_estimates()) return clock_;
  if (packets_left_ == 0 && (!gives_estimates_ || bodies_left_ == 0)) return kNever;

  const Duration step = std::min({time_to_turn(), time_to_paced_end(), rate_changes_ - clock_});
  return step < kFarFuture - clock_ ? clock_ + step : kNever;
}

/// Begins and ends the bodies that are due. Afterwards each level has sharing bodies, a due packet, or no turns.
void FairLink::settle() {
  for (std::size_t i = higher_.size(); i > 0; i--) settle(higher_[i - 1]);
  settle(lowest_);
  find_top();
}

void FairLink::find_top() {
  top_ = highest();
  while (top_ > 0 && level(top_).turns.empty() && level(top_).owed == 0) top_--;
}

void FairLink::settle(Level& of) {
  while (of.paced > 0 && Time(Duration(of.paced_ends.front().key)) + of.paused <= clock_) {
    const Mark ended = pop_from_heap(of.paced_ends);
    if (bodies_[ended.id].version != ended.version) continue;
    suspend(ended.id);
    finish(ended.id);
  }

  while (!of.turns.empty()) {
    const Turn turn = of.turns.front();
    const bool is_void = !turn.is_packet() && bodies_[turn.id].version != turn.version;
    if (!is_void) {
      if (of.weight == 0) of.virtual_time = std::max(of.virtual_time, turn.tag);
      if (turn.is_packet() || turn.tag > of.virtual_time) return;
    }

    pop_from_heap(of.turns);
    if (is_void) continue;
    if (bodies_[turn.id].state == State::waiting) {
      place(turn.id);
      note_change(turn.id);
    } else {
      suspend(turn.id);
      finish(turn.id);
    }
  }
}

// Packets.

bool FairLink::may_pass(Tag after, std::uint8_t priority) const {
  if (idle()) return true;
  return after <= level(priority).virtual_time && (priority > top_ || (priority == top_ && !has_due_packet()));
}

FairLink::Tag FairLink::tag_after_packet(Tag after, std::uint64_t bytes, std::uint8_t priority) const {
  return present(after, priority) + (is_contended(priority) ? Tag{reference_.of(bytes).count()} << kTagBits : 0);
}

void FairLink::add_packet(Tag after, std::uint32_t item, std::uint8_t priority) {
  Level& of = level(priority);
  const Tag tag = std::max(after, of.virtual_time);
  push_on_heap(of.turns, {tag, Turn::kPacket | ++orders_, item, 0});
  of.latest_packet = std::max(of.latest_packet, tag);
  of.packets++;
  packets_left_++;
  settle();
}

void FairLink::pop_packet(std::uint8_t priority) {
  Level& of = level(priority);
  CONCLAVE_ASSERT(of.turns.front().is_packet());
  pop_from_heap(of.turns);
  of.packets--;
  packets_left_--;
  settle();
}

void FairLink::remove_packets_if(const std::function<bool(std::uint32_t)>& is_removed) {
  for (std::uint8_t priority = 0; priority <= highest(); priority++) {
    Level& of = level(priority);
    const auto removed = static_cast<std::uint32_t>(
        std::erase_if(of.turns, [&](const Turn& turn) { return turn.is_packet() && is_removed(turn.id); }));
    std::make_heap(of.turns.begin(), of.turns.end());
    of.packets -= removed;
    packets_left_ -= removed;
  }
  settle();
}

std::vector<std::uint32_t> FairLink::packets() const {
  std::vector<std::uint32_t> items;
  for (std::uint8_t priority = 0; priority <= highest(); priority++)
    for (const Turn& turn : level(priority).turns)
      if (turn.is_packet()) items.push_back(turn.id);
  return items;
}

// Bodies.

FairLink::BodyId FairLink::begin(const NewBody& added) {
  CONCLAVE_ASSERT(added.message_bytes > kPacketBytes && added.weight > 0);
  auto id = static_cast<BodyId>(bodies_.size());
  if (free_.empty()) {
    bodies_.emplace_back();
  } else {
    id = free_.back();
    free_.pop_back();
  }

  // The times of the body and of its last packet add up to exactly that of the whole message.
  const Duration work = reference_.of(added.message_bytes) - reference_.of(kPacketBytes);
  Body& body = bodies_[id];

  // The other fields are written before they are read.
  body.rest = std::max<Tag>(Tag{work.count()} << kTagBits, 1);
  body.until = added.until;
  body.weight = body.open = added.weight;
  body.item = added.item;
  body.estimates = 0;
  body.priority = added.priority;
  bodies_left_++;
  work_left_ += body.rest * body.weight;

  place_after(id, added.after);
  settle();
  return id;
}

void FairLink::revise(BodyId id, Time until, std::uint64_t bytes_left, Tag after) {
  Body& body = bodies_[id];
  if (body.state == State::done || body.open < body.weight) return;

  body.until = until;
  if (body.state == State::waiting && after <= body.end - body.rest) return;

  const bool was_paced = body.state == State::paced;
  suspend(id);
  if (was_paced) make_up(body, body.rest - std::max<Tag>(Tag{reference_.of(bytes_left).count()} << kTagBits, 1));
  place_after(id, after);
  settle();
}

FairLink::Tag FairLink::end_of(BodyId id) const {
  const Body& body = bodies_[id];
  return body.state == State::waiting || body.state == State::sharing ? body.end : 0;
}

FairLink::Tag FairLink::close(BodyId id, std::uint32_t copies) {
  Body& body = bodies_[id];
  CONCLAVE_ASSERT(copies <= body.open);
  body.open -= copies;

  if (body.state == State::done) {
    if (body.open == 0) remove(id);
  } else if (body.state == State::paced) {
    suspend(id);
    make_up(body, body.rest);

    // Less than half a nanosecond is an error of rounding. A body must not end before its first estimate, however.
    const bool is_announced = !gives_estimates_ || body.estimates > 0;
    if (2 * body.rest * body.weight >= Tag{1} << kTagBits || !is_announced) {
      share(id);
      share_fastest();
    } else {
      finish(id);
    }
    settle();
  }
  return end_of(id);
}

/// A paced body whose bits have come early takes the time that nobody else has had. Requires that it is suspended.
void FairLink::make_up(Body& body, Tag most) {
  const Tag made_up = std::min(share_of_work(unused_ - body.unused_before, body.weight), most);
  if (made_up <= 0) return;

  body.rest -= made_up;
  unused_ -= made_up * body.weight;
  work_left_ -= made_up * body.weight;
  note_busy(made_up * body.weight);
}

/// Lets a body wait for a tag, or serves it at once if the clock has reached that.
void FairLink::place_after(BodyId id, Tag after) {
  Body& body = bodies_[id];
  Level& of = level(body.priority);
  if (after <= of.virtual_time) {
    place(id);
    return note_change(id);
  }

  body.state = State::waiting;
  body.end = after + body.rest;
  push_on_heap(of.turns, {after, ++orders_, id, body.version});
}

/// Paces a body if that needs less than an equal share, and otherwise lets it share.
void FairLink::place(BodyId id) {
  Body& body = bodies_[id];
  Level& of = level(body.priority);
  const Duration lasts = body.until - clock_;
  const bool may_pace = body.open == body.weight && lasts > Duration::zero();
  const Wide rate =
      may_pace ? ((static_cast<Wide>(body.rest) << (kRateBits - kTagBits)) + lasts.count() - 1) / lasts.count() : 0;

  if (may_pace && rate * (of.weight + body.weight) < spare(body.priority)) {
    body.state = State::paced;
    body.rate = static_cast<std::uint64_t>(rate);
    body.end = nanoseconds(body.until - of.paused);
    body.unused_before = unused_;
    of.reserved += body.rate * body.weight;
    of.paced++;
    paced_++;
    mark(of.paced_ends, static_cast<std::int64_t>(body.end), id);
    mark(of.paced_rates, -static_cast<std::int64_t>(body.rate), id);
  } else {
    share(id);
  }
  share_fastest();
}

void FairLink::share(BodyId id) {
  Body& body = bodies_[id];
  Level& of = level(body.priority);
  body.state = State::sharing;
  body.end = of.virtual_time + body.rest;
  of.weight += body.weight;
  push_on_heap(of.turns, {body.end, ++orders_, id, body.version});
  if (!gives_estimates_) return;

  body.place = static_cast<std::uint32_t>(of.sharing.size());
  of.sharing.push_back(id);
}

/// Lets the paced bodies share that have more than an equal share of what the higher priorities leave.
void FairLink::share_fastest() {
  std::uint64_t left = capacity_;
  for (int priority = highest(); paced_ > 0 && priority >= 0; priority--) {
    Level& of = level(static_cast<std::uint8_t>(priority));
    while (of.paced > 0 && static_cast<Wide>(-of.paced_rates.front().key) * of.weight + of.reserved > left) {
      const Mark fastest = pop_from_heap(of.paced_rates);
      if (bodies_[fastest.id].version != fastest.version) continue;
      suspend(fastest.id);
      share(fastest.id);
    }
    CONCLAVE_ASSERT(of.reserved <= left);
    left -= of.reserved;
  }
}

FairLink::Tag FairLink::paced_rest(const Body& body) const {
  const Tag lasts = std::max<Tag>(body.end + level(body.priority).paused.count() - nanoseconds(clock_), 0);
  return std::clamp<Tag>(lasts * body.rate >> (kRateBits - kTagBits), 1, body.rest);
}

/// Takes a waiting, paced or sharing body out of its heaps, and leaves its remaining work in `rest`.
void FairLink::suspend(BodyId id) {
  Body& body = bodies_[id];
  Level& of = level(body.priority);
  body.version++;
  if (body.state == State::waiting) return;
  if (body.state == State::paced) {
    body.rest = paced_rest(body);
    of.reserved -= body.rate * body.weight;
    paced_--;
    if (--of.paced > 0) return;
    of.owed = 0;
    of.paced_ends.clear();
    of.paced_rates.clear();
    return;
  }

  body.rest = std::max<Tag>(body.end - of.virtual_time, 1);
  of.weight -= body.weight;
  if (!gives_estimates_) return;

  of.sharing[body.place] = of.sharing.back();
  bodies_[of.sharing.back()].place = body.place;
  of.sharing.pop_back();
}

void FairLink::finish(BodyId id) {
  bodies_[id].state = State::done;
  if (--bodies_left_ == 0) work_left_ = 0;
  if (bodies_[id].open == 0) remove(id);
}

/// Frees the slot of a body in any state. The caller must settle the link unless the body is done.
void FairLink::remove(BodyId id) {
  Body& body = bodies_[id];
  if (body.state != State::done) {
    suspend(id);
    work_left_ -= body.rest * body.weight;
    bodies_left_--;
  }

  body.version++;
  body.state = State::free;
  free_.push_back(id);
}

void FairLink::shorten(BodyId id) {
  Body& body = bodies_[id];
  if (body.state == State::done) return;

  const Tag after = body.state == State::waiting ? body.end - body.rest : 0;
  suspend(id);
  work_left_ -= (std::exchange(body.rest, 1) - 1) * body.weight;
  body.until = clock_;
  place_after(id, after);
  settle();
}

void FairLink::withdraw(BodyId id) {
  CONCLAVE_ASSERT(bodies_[id].open > 0 && bodies_[id].state != State::free);
  remove(id);
  settle();
}

void FairLink::remove_bodies_if(const std::function<bool(BodyId, std::uint32_t)>& is_removed) {
  for (const BodyId id : bodies())
    if (is_removed(id, bodies_[id].item)) remove(id);
  settle();
}

void FairLink::retag(const std::function<Tag(Tag, BodyId, std::uint32_t)>& tag_of) {
  for (std::uint8_t priority = 0; priority <= highest(); priority++) {
    std::vector<Turn>& turns = level(priority).turns;
    for (Turn& turn : turns) {
      if (turn.is_packet()) {
        turn.tag = tag_of(turn.tag, kNoBody, turn.id);
      } else if (Body& body = bodies_[turn.id]; body.version == turn.version && body.state == State::waiting) {
        turn.tag = tag_of(turn.tag, turn.id, body.item);
        body.end = turn.tag + body.rest;
      }
    }
    std::make_heap(turns.begin(), turns.end());
  }
  settle();
}

std::vector<FairLink::ServedBody> FairLink::served_bodies() const {
  std::vector<ServedBody> served;
  for (const BodyId id : bodies()) {
    const Body& body = bodies_[id];
    if (body.state == State::sharing || body.state == State::paced)
      served.push_back({id, body.item, body.open > 0, body.open > 0 ? 0 : body.end});
  }
  return served;
}

std::vector<FairLink::BodyId> FairLink::bodies() const {
  std::vector<BodyId> ids;
  for (BodyId id = 0; id < bodies_.size(); id++)
    if (bodies_[id].state != State::free) ids.push_back(id);
  return ids;
}

void FairLink::mark(std::vector<Mark>& heap, std::int64_t key, BodyId id) {
  constexpr std::size_t kVoidMarksKept = 32;
  if (heap.size() > 2 * std::size_t{paced_} + kVoidMarksKept) {
    std::erase_if(heap, [this](const Mark& each) { return bodies_[each.id].version != each.version; });
    std::make_heap(heap.begin(), heap.end());
  }
  push_on_heap(heap, {key, id, bodies_[id].version});
}

// Estimates.

void FairLink::note_change(BodyId id) {
  if (gives_estimates_) level(bodies_[id].priority).changed.push_back(id);
}

bool FairLink::has_share_changed() const {
  // A hold follows each packet, and is too short for a revision of the bodies below it.
  if (level(top_).is_holding()) return false;

  const std::uint64_t weight = level(top_).weight;
  if (weight == 0 || (weight == told_weight_ && spare() == told_spare_)) return top_ != told_top_;

  const Wide share = Wide{spare()} * told_weight_, told_share = Wide{told_spare_} * weight;
  return told_weight_ == 0 || top_ != told_top_ || 100 * share > kShareChangePercent * told_share ||
         kShareChangePercent * share < 100 * told_share;
}

const std::vector<FairLink::Estimate>& FairLink::take_estimates() {
  thread_local std::vector<Estimate> estimates;
  estimates.clear();

  Level& top = level(top_);
  if (has_share_changed()) {
    if (top_ != told_top_) {
      // The bodies of lower priorities have stopped, or go on.
      for (const BodyId id : bodies())
        if (bodies_[id].estimates > 0) estimate(id, estimates);
    }
    told_weight_ = top.weight;
    told_spare_ = spare();
    told_top_ = top_;
    top.changed.insert(top.changed.end(), top.sharing.begin(), top.sharing.end());
  }

  for (std::uint8_t priority = top_; priority <= highest(); priority++) {
    for (const BodyId id : level(priority).changed)
      if (bodies_[id].priority == priority) estimate(id, estimates);
    level(priority).changed.clear();
  }
  return estimates;
}

void FairLink::estimate(BodyId id, std::vector<Estimate>& estimates) {
  Body& body = bodies_[id];
  if (body.state != State::sharing && body.state != State::paced) return;

  const bool is_paced = body.state == State::paced;
  const Time passed = is_paced ? Time(Duration(static_cast<std::int64_t>(body.end))) + level(body.priority).paused
                               : time_of(body.end, body.priority);
  const bool has_stopped = body.priority < top_;
  const Time until = std::min(has_stopped ? clock_ + kLongestDuration : std::max(body.until, passed), kFarFuture);

  Tag rest = 0;
  if (body.estimates > 0) {
    rest = is_paced ? paced_rest(body) : body.end - level(body.priority).virtual_time;
    const Tag moved = std::chrono::abs(until - body.told).count(), lasts = (until - clock_).count();
    if (rest >> kTagBits <= reference_.of(kPacketBytes).count() || 100 * moved <= kRevisionPercent * lasts) return;
  }

  body.told = until;
  estimates.push_back(
      {id, body.item, until, bytes_of(rest), body.estimates++, !has_stopped && !is_paced && passed > body.until});
}

// Figures.

Time FairLink::time_of(Tag tag, std::uint8_t priority) const {
  const Level& of = level(priority);
  Duration lasts = time_until(of, tag);

  // The paced bodies of higher priorities can leave almost no share, but only until their work is done.
  if (paced_ > of.paced) lasts = std::min(lasts, time_for(std::max(work_left_, tag - of.virtual_time), capacity_));
  return std::min(clock_ + lasts, kFarFuture);
}

std::uint64_t FairLink::bytes_until(Tag tag, std::uint8_t priority, Time now) const {
  const Level& of = level(priority);
  Tag work = tag - of.virtual_time;
  if (priority == top_ && of.weight > 0 && now > clock_)
    work -= (Tag{(now - clock_).count()} * spare() >> (kRateBits - kTagBits)) / of.weight;
  return bytes_of(work);
}

std::uint64_t FairLink::bytes_of(Tag work) const {
  if (work <= 0 || reference_ == SerialisationRate::instant()) return 0;

  const Duration takes(static_cast<std::int64_t>(std::min<Tag>(work >> kTagBits, kLongestDuration.count())));
  return reference_.parts_in(takes) / SerialisationRate::kPartsOfByte;
}

Duration FairLink::take_busy_time() {
  const Tag whole_ns = busy_ >> kTagBits;
  busy_ -= whole_ns << kTagBits;
  return Duration(static_cast<std::int64_t>(whole_ns));
}

/// A link without waiting packets is advanced only by inputs, so its bodies may have ended since.
FairLink::Outlook FairLink::outlook(Time until) const {
  if (bodies_left_ == 0) return {};
  const auto has_no_sharing = [](const Level& of) { return of.weight == 0; };
  const std::uint64_t reserved = capacity_ - spare(0);
  const bool is_paced = reserved > 0 && has_no_sharing(lowest_) && std::ranges::all_of(higher_, has_no_sharing);

  Outlook ahead{{}, std::min(clock_, until)};
  for (Tag work = work_left_; work > 0 && ahead.ends < until;) {
    const LinkRate::Period period = rate_.at(ahead.ends + offset_);
    const Time ends = period.until == kNever ? until : std::min(until, period.until - offset_);
    const std::uint64_t capacity = capacity_at(period.rate), rate = is_paced ? std::min(reserved, capacity) : capacity;
    const Tag needs = (work << (kRateBits - kTagBits)) / rate,
              lasts = std::min<Tag>(needs, (ends - ahead.ends).count());

    ahead.busy += Duration(static_cast<std::int64_t>(lasts * rate / capacity));
    ahead.ends += Duration(static_cast<std::int64_t>(lasts));
    work = lasts == needs ? 0 : work - (lasts * rate >> (kRateBits - kTagBits));
  }
  return ahead;
}

}  // namespace conclave
