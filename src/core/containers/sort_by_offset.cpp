#include "core/containers/sort_by_offset.hpp"

namespace conclave {

std::uint32_t spread_by_offset(std::vector<std::uint64_t>& keys, SortRoom& room) {
  constexpr std::uint64_t kSlotsMax = 4096;  // more do not stay in the first-level cache
  std::uint64_t least = keys.front(), greatest = keys.front();
  for (const std::uint64_t key : keys) {
    least = std::min(least, key);
    greatest = std::max(greatest, key);
  }
  const std::uint64_t slots_wanted = std::min<std::uint64_t>(kSlotsMax, 2 * keys.size());
  int shift = 0;
  while ((greatest - least) >> shift >= slots_wanted) shift++;
  std::vector<std::uint32_t>& slots = room.slots;
  slots.assign(((greatest - least) >> shift) + 1, 0);
  for (const std::uint64_t key : keys) slots[(key - least) >> shift]++;
  std::uint32_t sum = 0;
  std::uint32_t most = 0;
  for (std::uint32_t& slot : slots) {
    most = std::max(most, slot);
    sum += slot;
    slot = sum;
  }
  // From the last to the first, so that keys of one slot keep their order. By the end each slot tells where it begins.
  room.scratch.resize(keys.size());
  for (auto key = keys.rbegin(); key != keys.rend(); ++key) room.scratch[--slots[(*key - least) >> shift]] = *key;
  keys.swap(room.scratch);
  slots.push_back(sum);
  return most;
}

}  // namespace conclave
