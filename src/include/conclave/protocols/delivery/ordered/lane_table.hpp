// The small state of each lane, in a hash table with open addressing. Unlike a FlatTable it keeps its values in the
// slots, so a new lane allocates nothing and a look-up reads one cache line. Nobody can walk through the slots, so
// their order reaches no result.
#pragma once

#include <bit>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "core/assert.hpp"
#include "core/containers/prefetch.hpp"

namespace conclave {

/// Adding or erasing a key moves the other values. No key may be UINT64_MAX.
template <class Value>
class LaneTable {
 public:
  /// The value of a key, or nullptr.
  Value* find(std::uint64_t key) {
    if (slots_.empty()) return nullptr;
    Slot& slot = slots_[position(key)];
    return slot.key == kVacant ? nullptr : &slot.value;
  }

  /// The value of a key, made by initial() if there is none.
  template <class Initial>
  Value& get(std::uint64_t key, const Initial& initial) {
    if (Value* known = find(key)) return *known;
    CONCLAVE_ASSERT(key != kVacant);
    if (4 * (std::size_t{size_} + 1) > 3 * slots_.size()) grow();

    Slot& slot = slots_[position(key)];
    slot = {key, initial()};
    size_++;
    return slot.value;
  }

  /// Requires that the key has a value.
  void erase(std::uint64_t key) {
    const std::size_t mask = slots_.size() - 1;
    std::size_t hole = position(key);
    CONCLAVE_ASSERT(slots_[hole].key == key);

    // A search stops at a vacant slot, so each later key whose search passes the hole moves into it.
    for (std::size_t at = (hole + 1) & mask; slots_[at].key != kVacant; at = (at + 1) & mask) {
      if (((at - home(slots_[at].key)) & mask) < ((at - hole) & mask)) continue;
      slots_[hole] = std::move(slots_[at]);
      hole = at;
    }
    slots_[hole] = Slot();
    size_--;
  }

  /// Starts loading the slot of a key.
  [[gnu::always_inline]] void prefetch(std::uint64_t key) const {
    if (!slots_.empty()) prefetch_bytes(&slots_[home(key)], 2 * sizeof(Slot));
  }

 private:
  static constexpr std::uint64_t kVacant = UINT64_MAX;
  struct Slot {
    std::uint64_t key = kVacant;
    Value value{};
  };

  std::size_t home(std::uint64_t key) const {
    constexpr std::uint64_t kGolden = 0x9e3779b97f4a7c15u;
    return static_cast<std::size_t>((key * kGolden) >> shift_);
  }
  /// The position of the key, or of the vacant slot where it belongs.
  std::size_t position(std::uint64_t key) const {
    std::size_t at = home(key);
    while (slots_[at].key != kVacant && slots_[at].key != key) at = (at + 1) & (slots_.size() - 1);
    return at;
  }
  void grow() {
    std::vector<Slot> old = std::exchange(slots_, std::vector<Slot>(slots_.empty() ? 4 : 2 * slots_.size()));
    shift_ = 64 - std::countr_zero(slots_.size());
    for (Slot& slot : old)
      if (slot.key != kVacant) slots_[position(slot.key)] = std::move(slot);
  }

  std::vector<Slot> slots_;  ///< The number of slots is 0 or a power of two.
  std::uint32_t size_ = 0;
  int shift_ = 0;
};

}  // namespace conclave
