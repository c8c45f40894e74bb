#include "simulator/trace/ordered_events.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <span>
#include <tuple>
#include <utility>

namespace conclave {

void OrderedEvents::take(PackedEvents& events, PackedEvents& later, Time until) {
  clear();
  std::swap(events_, events);

  Time first = kNever, last = Time::min();
  for (std::size_t i = 0; i < events_.size(); i++) {
    first = std::min(first, events_.time(i));
    last = std::max(last, events_.time(i));
  }
  if (first >= until) {  // also true if there are no events
    for (std::size_t i = 0; i < events_.size(); i++) events_.move(i, later);
    return;
  }

  last = std::min(last, until);
  const auto span = static_cast<std::uint64_t>((last - first).count());
  // Offsets have 32 bits: over longer spans their unit is longer than a nanosecond.
  const int unit = std::max(0, static_cast<int>(std::bit_width(span)) - 32);
  bits_ = static_cast<int>(std::bit_width(span >> unit));

  places_.resize(events_.size());
  std::size_t count = 0;
  for (std::size_t i = 0; i < events_.size(); i++) {
    if (events_.time(i) < until) [[likely]] {
      places_[count++] = static_cast<std::uint64_t>((events_.time(i) - first).count()) >> unit << 32 | i;
    } else {
      events_.move(i, later);
    }
  }
  places_.resize(count);
}

void OrderedEvents::sort() {
  if (std::exchange(sorted_, true)) return;
  // The exact executor produces events in order, unless steps take time.
  if (!std::is_sorted(places_.begin(), places_.end())) sort_places();
  order_equals();

  std::size_t in_place = 0;
  while (in_place < places_.size() && position(places_[in_place]) == in_place) in_place++;
  if (in_place < places_.size())
    events_.arrange(places_.size(), [this](std::size_t rank) { return position(places_[rank]); });
  prefetches_ = events_.has_many_records();
}

/// Sorts `places_` by time offset, with a least-significant-digit radix sort. Events usually cluster at a few instants,
/// so this is faster than a sort that assumes an even distribution.
void OrderedEvents::sort_places() {
  constexpr int kDigitBitsMost = 11;
  static thread_local Room<std::uint64_t> sorted;  // reused across calls

  // A digit has about as many values as there are places, so that counting costs no more than moving.
  const int widest = std::clamp(static_cast<int>(std::bit_width(places_.size())), 1, kDigitBitsMost);
  const int digits = (bits_ + widest - 1) / widest;
  if (digits == 0) return;
  const int digit_bits = (bits_ + digits - 1) / digits;
  const std::uint64_t mask = (std::uint64_t{1} << digit_bits) - 1;

  sorted.resize(places_.size());
  for (int digit = 0; digit < digits; digit++) {
    const int shift = 32 + digit * digit_bits;
    std::array<std::uint32_t, std::size_t{1} << kDigitBitsMost> room;
    const std::span ends(room.data(), mask + 1);
    std::fill(ends.begin(), ends.end(), 0);
    for (const std::uint64_t place : places_) ends[place >> shift & mask]++;
    std::uint32_t sum = 0;
    for (std::uint32_t& end : ends) sum += std::exchange(end, sum);
    for (const std::uint64_t place : places_) sorted[ends[place >> shift & mask]++] = place;
    places_.swap(sorted);
  }
}

/// Sorts each range of equal offsets by time, agent and event number. The radix sort leaves them in order of insertion.
void OrderedEvents::order_equals() {
  const auto before = [this](std::uint64_t a, std::uint64_t b) {
    const std::size_t first = position(a), second = position(b);
    return std::tuple(events_.time(first), events_.agent(first), events_.number(first)) <
           std::tuple(events_.time(second), events_.agent(second), events_.number(second));
  };
  const auto equal = [](std::uint64_t a, std::uint64_t b) { return a >> 32 == b >> 32; };

  for (auto at = places_.begin(); (at = std::adjacent_find(at, places_.end(), equal)) != places_.end();) {
    const auto end = std::find_if_not(at, places_.end(), [&](std::uint64_t place) { return equal(*at, place); });
    if (!std::is_sorted(at, end, before)) std::sort(at, end, before);
    at = end;
  }
}

void OrderedEvents::clear() {
  events_.clear();
  places_.clear();
  sorted_ = false;
}

}  // namespace conclave
