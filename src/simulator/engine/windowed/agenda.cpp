#include "simulator/engine/windowed/agenda.hpp"

#include <algorithm>

namespace conclave {

QueueEntry& Agenda::far_room(std::int64_t window) {
  Epoch& epoch = far_.try_emplace(window / kEpoch, Epoch{window, {}}).first->second;
  epoch.first = std::min(epoch.first, window);
  return epoch.entries.emplace_back(Epoch::Entry{window, {}}).entry;
}

/// Gives pages to what has become near.
void Agenda::enter(std::int64_t epoch) {
  epoch_ = epoch;
  while (!far_.empty() && far_.begin()->first <= epoch + 1) {
    Epoch& near = far_.begin()->second;
    for (const auto& [window, entry] : near.entries) add(window, entry);
    far_.erase(far_.begin());
  }
}

std::optional<std::int64_t> Agenda::first() const {
  std::optional<std::int64_t> found;
  if (!far_.empty()) found = far_.begin()->second.first;
  // From the next window to the end of its word, then the other words, then what is left of the first.
  const auto begin = static_cast<std::size_t>(next_) % kNear;
  for (std::size_t i = 0; i <= written_.size(); i++) {
    const std::size_t word = (begin / 64 + i) % written_.size();
    std::uint64_t bits = written_[word];
    const std::uint64_t from_begin = ~std::uint64_t{0} << (begin % 64);
    if (i == 0) bits &= from_begin;
    if (i == written_.size()) bits &= ~from_begin;
    if (bits == 0) continue;
    const std::size_t slot = word * 64 + static_cast<std::size_t>(std::countr_zero(bits));
    const std::int64_t window = next_ + static_cast<std::int64_t>((slot - begin) % kNear);
    return found ? std::min(*found, window) : window;
  }
  return found;
}

void Agenda::divide(Leaf& leaf) {
  leaf.parts.resize((agents_.count + part_ - 1) / part_);
  for (std::size_t i = 0; i < leaf.page.size(); i++)
    leaf.parts[agents_.rank(leaf.page[i].agent) / part_].add(entries_) = leaf.page[i];
  leaf.page.clear(entries_);
}

void Agenda::turn(std::int64_t window) {
  if (window / kEpoch > epoch_) enter(window / kEpoch);
  next_ = window + 1;
  std::swap(current_, near_[static_cast<std::size_t>(window) % kNear]);
  written_[static_cast<std::size_t>(window) % kNear / 64] &= ~bit(window);
  taken_ = 0;
}

std::optional<AgentRange> Agenda::take(Page& page) {
  page.clear(entries_);
  const std::size_t at = taken_++;
  if (current_.parts.empty()) {
    if (at > 0) return std::nullopt;
    std::swap(page, current_.page);
    return agents_;
  }
  if (at == current_.parts.size()) {
    current_.parts.clear();
    return std::nullopt;
  }
  std::swap(page, current_.parts[at]);
  const auto first = static_cast<std::uint32_t>(at) * part_;
  return AgentRange{agents_[first], std::min(part_, agents_.count - first)};
}

namespace {

/// So few are sorted faster by comparing.
constexpr std::size_t kCountedLeast = 256;
/// Counters of one pass stay in the first-level cache.
constexpr int kDigitBits = 11;

void sort_by_digit(const std::vector<std::uint64_t>& from, int shift, std::vector<std::uint64_t>& to) {
  std::array<std::uint32_t, 1 << kDigitBits> ends{};
  const auto digit = [shift](std::uint64_t key) { return key >> shift & ((1u << kDigitBits) - 1); };
  for (const std::uint64_t key : from) ends[digit(key)]++;
  std::uint32_t sum = 0;
  for (std::uint32_t& end : ends) sum += std::exchange(end, sum);
  to.resize(from.size());
  for (const std::uint64_t key : from) to[ends[digit(key)]++] = key;
}

}  // namespace

void sort_by_rank(std::vector<std::uint64_t>& order, std::uint32_t agents, std::vector<std::uint64_t>& scratch) {
  if (std::is_sorted(order.begin(), order.end())) return;
  if (order.size() < kCountedLeast) return std::sort(order.begin(), order.end());
  const int bits = 32 - std::countl_zero(agents - 1);
  for (int sorted = 0; sorted < bits; sorted += kDigitBits) {
    sort_by_digit(order, 32 + sorted, scratch);
    order.swap(scratch);
  }
}

}  // namespace conclave
