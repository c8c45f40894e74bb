#include "protocols/hierarchy/team/detail/memory_bookings.hpp"

#include <algorithm>

namespace conclave {

void MemoryBookings::book(Time end, std::uint64_t bytes, std::uint64_t limit, Time cores_free) {
  const Time start = first_fit(bytes, limit, cores_free);
  by_end_.emplace(end, Booking{bytes, start > cores_free && start < end ? start : Time()});
}

void MemoryBookings::release(Time end, std::uint64_t bytes) {
  // The latest of equal bookings goes, so that a provisional one is undone exactly.
  const auto [first, last] = by_end_.equal_range(end);
  for (auto each = last; each != first;) {
    if ((--each)->second.bytes != bytes) continue;
    by_end_.erase(each);
    return;
  }
}

Time MemoryBookings::first_fit(std::uint64_t bytes, std::uint64_t limit, Time from) const {
  std::uint64_t left = limit - std::min(limit, bytes);
  for (auto each = by_end_.rbegin(); each != by_end_.rend() && each->first > from; ++each) {
    if (each->second.bytes > left) return each->first;
    left -= each->second.bytes;
  }
  return from;
}

Time MemoryBookings::unblocked(Time from) const {
  for (auto each = by_end_.rbegin(); each != by_end_.rend() && each->first > from; ++each)
    from = std::max(from, each->second.blocked_until);
  return from;
}

}  // namespace conclave
