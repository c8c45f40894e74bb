#include "protocols/hierarchy/team/workforce.hpp"

namespace conclave {

namespace {

Workforce::Kind with_mark(Workforce::Kind kind, std::uint32_t mark) {
  kind.branch = mark;
  return kind;
}

}  // namespace

Duration work_time(std::uint64_t flops, std::uint64_t speed) {
  const double seconds = static_cast<double>(flops) / static_cast<double>(std::max<std::uint64_t>(1, speed));
  return Duration(static_cast<std::int64_t>(std::min(seconds * 1e9, 1e18)));
}

Duration transfer_time(std::uint64_t bytes, Bandwidth bandwidth) {
  const double bits = static_cast<double>(bytes) * 8;
  const double time_ns = bits * 1e9 / static_cast<double>(bandwidth.bits_per_second);
  return Duration(static_cast<std::int64_t>(std::min(time_ns, static_cast<double>(kLongestDuration.count()))));
}

std::optional<Workforce::Slot> Workforce::Heaps::first(const Kind& kind) const {
  const auto known = kinds_.find(kind);
  return known == kinds_.end() ? std::nullopt : std::optional(heaps_[known->second].front());
}

void Workforce::Heaps::insert(const Kind& kind, Slot slot) {
  const auto [known, fresh] = kinds_.try_emplace(kind, unused_.empty() ? heaps_.size() : unused_.back());
  if (fresh && unused_.empty()) {
    heaps_.emplace_back();
  } else if (fresh) {
    unused_.pop_back();
  }

  Heap& heap = heaps_[known->second];
  heap.push_back(slot);
  settle({known->second, static_cast<std::uint32_t>(heap.size() - 1)}, slot);
}

void Workforce::Heaps::erase(const Kind& kind, std::uint32_t position) {
  const Place hole = places_[position];
  Heap& heap = heaps_[hole.heap];
  const Slot last = heap.back();
  heap.pop_back();
  if (hole.at < heap.size()) settle(hole, last);
  if (!heap.empty()) return;
  kinds_.erase(kind);
  unused_.push_back(hole.heap);
}

/// Moves the hole up or down until the slot fits into it.
void Workforce::Heaps::settle(Place hole, Slot slot) {
  Heap& heap = heaps_[hole.heap];
  const auto fill_from = [&](std::uint32_t at) {
    heap[hole.at] = heap[at];
    places_[heap[at].position].at = std::exchange(hole.at, at);
  };

  while (hole.at > 0 && slot < heap[(hole.at - 1) / 2]) fill_from((hole.at - 1) / 2);
  for (std::uint32_t child = 2 * hole.at + 1; child < heap.size(); child = 2 * child + 1) {
    if (child + 1 < heap.size()) child += heap[child + 1] < heap[child];
    if (slot < heap[child]) break;
    fill_from(child);
  }

  heap[hole.at] = slot;
  if (slot.position >= places_.size()) places_.resize(slot.position + 1);
  places_[slot.position] = hole;
}

std::uint32_t Workforce::find(AgentId worker) const {
  if (positions_.empty() || worker > positions_.back().first) return kUnknown;
  std::size_t at = 0;  // a binary search without unpredictable branches
  for (std::size_t left = positions_.size(); left > 1; left -= left / 2)
    at += positions_[at + left / 2].first <= worker ? left / 2 : 0;
  return positions_[at].first == worker ? positions_[at].second : kUnknown;
}

std::uint32_t Workforce::mark_of(std::uint32_t branch) const {
  const auto mark = marks_.find(branch);
  return mark == marks_.end() ? 0 : mark->second;
}

void Workforce::mark_full(std::uint32_t branch, std::uint32_t room) {
  if (room != 0 && marks_.try_emplace(branch, room).second) change_mark(branch, 0, room);
}

void Workforce::unmark(std::uint32_t branch) {
  if (const auto mark = marks_.extract(branch)) change_mark(branch, mark.mapped(), 0);
}

void Workforce::change_mark(std::uint32_t branch, std::uint32_t from, std::uint32_t to) {
  for (auto group = groups_.kinds().lower_bound({.branch = branch, .speed = 0});
       group != groups_.kinds().end() && group->first.branch == branch; ++group) {
    const Slot& first = groups_[group->second].front();
    alike_.erase(with_mark(group->first, from), first.position);
    alike_.insert(with_mark(group->first, to), first);
    if (speeds_.is_used())
      for (const Slot& slot : groups_[group->second]) speeds_.note_change(slot.position);
  }
}

void Workforce::put(std::uint32_t position) {
  const Worker& worker = workers_[position];
  const Slot slot{worker.free, worker.id, position};
  const std::optional<Slot> first = groups_.first(worker.kind);
  groups_.insert(worker.kind, slot);
  if (!first) return alike_.insert(with_mark(worker.kind, mark_of(worker.kind.branch)), slot);
  if (slot < *first) alike_.replace(first->position, slot);
}

void Workforce::take(std::uint32_t position) {
  const Kind& kind = workers_[position].kind;
  const bool was_first = groups_.first_beside(position).position == position;
  groups_.erase(kind, position);
  if (!was_first) return;
  const std::optional<Slot> next = groups_.first(kind);
  if (next) return alike_.replace(position, *next);
  alike_.erase(with_mark(kind, mark_of(kind.branch)), position);
}

void Workforce::move_free(std::uint32_t position, Time free) {
  Worker& worker = workers_[position];
  if (std::exchange(worker.free, free) == free) return;
  speeds_.note_change(position);

  const std::uint32_t former = groups_.first_beside(position).position;
  groups_.replace(position, {free, worker.id, position});
  const Slot& first = groups_.first_beside(position);
  if (former == position || first.position == position) alike_.replace(former, first);
}

void Workforce::add(AgentId worker, Kind kind, Time free, std::uint32_t cores, std::optional<std::uint64_t> memory) {
  if (has(worker)) return;
  const std::pair entry(worker, static_cast<std::uint32_t>(workers_.size()));
  positions_.insert(std::ranges::lower_bound(positions_, entry), entry);
  workers_.push_back({worker, std::move(kind), free, cores, {}, memory});
  put(entry.second);
}

Workforce::Choice Workforce::of(AgentId worker, const Work& work, Time arrival) const {
  return choice_of(workers_.at(find(worker)), work, arrival);
}

Workforce::Choice Workforce::choice_of(const Worker& worker, const Work& work, Time arrival) {
  const Duration takes = time_at(worker, work);
  const std::uint32_t slots = work.details ? std::clamp(work.details->cores, 1U, worker.cores) : 1;
  const std::uint64_t memory = work.details ? work.details->memory : 0;
  const Time start = start_at(worker, slots, memory, arrival);
  return {worker.id, worker.kind.branch, worker.free, start + takes, takes, slots, memory};
}

Time Workforce::start_at(const Worker& worker, std::uint32_t slots, std::uint64_t memory, Time arrival) {
  const Time start = std::max({worker.free, arrival, slots > 1 ? first_free(worker, worker.free, slots) : arrival});
  if (memory == 0 || !worker.can_lack_memory()) return start;
  return worker.booked_memory.first_fit(memory, *worker.memory, start);
}

Duration Workforce::time_on(AgentId worker, const Work& work) const {
  return time_at(workers_.at(find(worker)), work);
}

Duration Workforce::time_at(const Worker& worker, const Work& work) {
  const Duration on_one_core = time_of(worker.kind, work);
  if (!work.details || work.details->calls) return on_one_core;
  return work.details->time_on(worker.id).value_or(on_one_core / std::max(1u, work.details->cores));
}

void Workforce::compare_branch(Choice& best, std::uint32_t branch, const Work& work, Time arrival) const {
  for (auto group = groups_.kinds().lower_bound({.branch = branch, .speed = 0});
       group != groups_.kinds().end() && group->first.branch == branch; ++group)
    for (const Slot& slot : groups_[group->second])
      if (const Worker& worker = workers_[slot.position]; suits(worker, work))
        keep_better(best, choice_of(worker, work, arrival));
}

const StartIndex::Tree& Workforce::bounds_for(const Work& work) const {
  const StartIndex::Needs needs = StartIndex::class_of({.cores = work.details ? work.details->cores : 1,
                                                        .memory = work.details ? work.details->memory : 0,
                                                        .kind = work.kind,
                                                        .by_role = work.by_role});

  return starts_.tree_of(needs, workers_.size(), [&](std::uint32_t position) {
    const Worker& worker = workers_[position];
    const bool fits = needs.cores <= worker.cores && needs.memory <= worker.memory.value_or(UINT64_MAX);
    if (!fits || !able(worker.kind, work)) return StartIndex::Bound();
    return StartIndex::Bound{start_at(worker, needs.cores, needs.memory, worker.free), worker.free, worker.id,
                             worker.kind.speed_at(needs.kind)};
  });
}

const StartIndex::Tree& Workforce::bounds_by_speed(const Work& work) const {
  const StartIndex::Needs needs{
      .kind = work.kind, .by_role = work.by_role, .room = work.room, .skips_closed = work.skips_closed};
  const auto speed_of = [&](std::uint32_t position) { return workers_[position].kind.speed; };

  return speeds_.tree_of(needs, workers_.size(), speed_of, [&](std::uint32_t position) {
    const Worker& worker = workers_[position];
    if (!able(worker.kind, work) || may_skip(mark_of(worker.kind.branch), work)) return StartIndex::Bound();
    return StartIndex::Bound{worker.free, worker.free, worker.id, worker.kind.speed_at(work.kind)};
  });
}

Workforce::Choice Workforce::best_case(const StartIndex::Bound& bound, const Work& work, Time there) {
  if (bound.worker == kNobody) return {.done = kFarFuture};

  // A table of times says nothing about the workers of a node, so its bound is 0.
  Duration takes{};
  if (work.details && work.details->calls) {
    takes = work.details->calls->expected;
  } else if (!work.details || work.details->times.empty()) {
    takes = work_time(work.flops, bound.speed) / (work.details ? std::max(1u, work.details->cores) : 1u);
  }
  return {.worker = bound.worker, .free = bound.free, .done = std::max(bound.start, there) + takes};
}

bool Workforce::suits(const Worker& worker, const Work& work) const {
  const auto fits = [&](const Worker& each) {
    return able(each.kind, work) && (!work.details || work.details->fits(each.id, each.cores, each.memory));
  };
  const auto is_preferred = [&](const Worker& each) { return !work.avoided.contains(each.id) && fits(each); };
  const auto qualifies = [&](const Worker& each) {
    return fits(each) && (!work.avoided.contains(each.id) || std::ranges::none_of(workers_, is_preferred));
  };
  const auto another = [&](const Worker& each) { return each.id != worker.id && qualifies(each); };
  return qualifies(worker) &&
         (!work.details || work.details->author != worker.id || std::ranges::none_of(workers_, another));
}

bool Workforce::anybody_can(const Work& work) const {
  return std::ranges::any_of(workers_, [&](const Worker& each) { return suits(each, work); });
}

bool Workforce::anybody_can_in(std::uint32_t branch, const Work& work) const {
  const auto is_suited = [&](const Slot& slot) { return suits(workers_[slot.position], work); };
  for (auto group = groups_.kinds().lower_bound({.branch = branch, .speed = 0});
       group != groups_.kinds().end() && group->first.branch == branch; ++group)
    if (std::ranges::any_of(groups_[group->second], is_suited)) return true;
  return false;
}

void Workforce::set_free(AgentId id, Time free) {
  const std::uint32_t known = find(id);
  if (known == kUnknown || workers_[known].free == free) return;
  starts_.note_change(known, workers_.size());
  move_free(known, free);
}

std::uint32_t Workforce::cores(AgentId id) const {
  const std::uint32_t known = find(id);
  return known == kUnknown ? 1 : workers_[known].cores;
}

std::uint64_t Workforce::memory(AgentId id) const {
  const std::uint32_t known = find(id);
  return known == kUnknown ? UINT64_MAX : workers_[known].memory.value_or(UINT64_MAX);
}

Time Workforce::book(AgentId id, Time done, std::uint32_t slots, std::uint64_t memory) {
  const std::uint32_t known = find(id);
  Worker& worker = workers_.at(known);
  starts_.note_change(known, workers_.size());
  if (memory > 0 && worker.can_lack_memory())
    worker.booked_memory.book(done, memory, *worker.memory,
                              first_free(worker, worker.free, std::min(slots, worker.cores)));
  for (std::uint32_t slot = 0; worker.cores > 1 && slot < slots; slot++) worker.ends.insert(worker.ends.end(), done);

  move_free(known, worker.cores > 1 ? worker.booked_memory.unblocked(first_free(worker, worker.free)) : done);
  return worker.free;
}

Time Workforce::release(AgentId id, Time done, Time now, std::uint32_t slots, std::uint64_t memory) {
  const std::uint32_t known = find(id);
  if (known == kUnknown) return now;

  Worker& worker = workers_[known];
  starts_.note_change(known, workers_.size());
  if (memory > 0) worker.booked_memory.release(done, memory);
  for (auto end = worker.ends.lower_bound(done); slots > 0 && end != worker.ends.end() && *end == done; slots--)
    end = worker.ends.erase(end);
  return worker.booked_memory.unblocked(first_free(worker, now));
}

std::vector<AgentId> Workforce::able_workers(const Work& work) const {
  std::vector<AgentId> all;
  for (const auto& [id, position] : positions_)
    if (suits(workers_[position], work)) all.push_back(id);
  return all;
}

void Workforce::set_speed(AgentId id, std::uint64_t speed) {
  const std::uint32_t known = find(id);
  if (known == kUnknown) return;
  take(known);
  workers_[known].kind.speed = speed;
  starts_.note_change(known, workers_.size());
  speeds_.note_new_speed(known);
  put(known);
}

void Workforce::set_branch(AgentId id, std::uint32_t branch) {
  const std::uint32_t known = find(id);
  if (workers_.at(known).kind.branch == branch) return;
  take(known);
  workers_[known].kind.branch = branch;
  speeds_.note_change(known);
  put(known);
}

}  // namespace conclave
