// Sorting what lies close to evenly over a span, as times within a window do: in a few nanoseconds an item.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <vector>

namespace conclave {

/// What sorting needs room for, kept by the caller for its capacity.
struct SortRoom {
  std::vector<std::uint64_t> scratch;
  std::vector<std::uint32_t> slots;  ///< where each begins, and the end of the last
};

/// Puts keys into equal slots by their distance from the least, and each slot behind the one before. Keys of one slot
/// keep their order. Returns how many the fullest has.
std::uint32_t spread_by_offset(std::vector<std::uint64_t>& keys, SortRoom& room);

/// Sorts by the upper halves of the keys: by counting, then by one insertion pass, which finishes in no time when they
/// are close to uniform. Where those are equal `before(a, b)` decides.
template <class Before>
void sort_by_offset(std::vector<std::uint64_t>& keys, SortRoom& room, const Before& before) {
  constexpr std::size_t kInsertionOnly = 32;  // so few are sorted faster by comparing
  constexpr std::uint32_t kBunched = 16;      // where more are in one slot an insertion pass would be quadratic
  const auto less = [&before](std::uint64_t a, std::uint64_t b) {
    return a >> 32 != b >> 32 ? a >> 32 < b >> 32 : before(a, b);
  };
  if (keys.size() > kInsertionOnly) {
    if (std::is_sorted(keys.begin(), keys.end(), less)) return;
    if (spread_by_offset(keys, room) > kBunched) {
      for (std::size_t slot = 0; slot + 1 < room.slots.size(); slot++) {
        const auto begin = keys.begin() + room.slots[slot], end = keys.begin() + room.slots[slot + 1];
        if (end - begin > kBunched && !std::is_sorted(begin, end, less)) std::sort(begin, end, less);
      }
    }
  }
  for (std::size_t i = 1; i < keys.size(); i++) {
    const std::uint64_t key = keys[i];
    if (less(keys[i - 1], key)) [[likely]]
      continue;
    std::size_t hole = i;
    for (; hole > 0 && less(key, keys[hole - 1]); hole--) keys[hole] = keys[hole - 1];
    keys[hole] = key;
  }
}

}  // namespace conclave
