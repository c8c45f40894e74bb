// What an agent keeps for each of its peers, or for each lane with them: found with every message, so that a look-up
// goes to one place and not down a tree. A hash table with open addressing. The order of its slots reaches no result,
// as nobody can walk through it.
#pragma once

#include <bit>
#include <cstdint>
#include <memory>
#include <utility>
#include <vector>

#include "core/containers/prefetch.hpp"

namespace conclave {

/// Values stay where they are until the table goes.
template <class Value>
class FlatTable {
 public:
  FlatTable() = default;
  FlatTable(const FlatTable&) = delete;
  FlatTable& operator=(const FlatTable&) = delete;

  /// The value of a key, or nullptr.
  Value* find(std::uint64_t key) { return slots_.empty() ? nullptr : slots_[position(key)].value.get(); }
  const Value* find(std::uint64_t key) const { return slots_.empty() ? nullptr : slots_[position(key)].value.get(); }
  /// The value of a key, made by initial() if there is none.
  template <class Initial>
  Value& get(std::uint64_t key, Initial&& initial) {
    if (Value* known = find(key)) return *known;
    if (4 * (std::size_t{size_} + 1) > 3 * slots_.size()) grow();
    // The values of all agents lie in the order in which they were made, so making one misses no cache.
    std::unique_ptr<Value> value(new Value(initial()));
    size_++;
    return *(slots_[position(key)] = {key, std::move(value)}).value;
  }
  std::size_t size() const { return size_; }

  /// Starts loading the slot of a key at level 0, and its value at level 1.
  [[gnu::always_inline]] void prefetch(int level, std::uint64_t key) const {
    if (level == 0 && !slots_.empty()) prefetch_bytes(&slots_[home(key)], 2 * sizeof(Slot));
    if (const Value* value = level == 1 ? find(key) : nullptr) prefetch_bytes(value, sizeof(Value));
  }

 private:
  /// The key is beside the pointer, so that neither a search nor growth touches the values of other keys.
  struct Slot {
    std::uint64_t key = 0;
    std::unique_ptr<Value> value;  ///< nullptr where nothing is
  };

  std::size_t home(std::uint64_t key) const {
    constexpr std::uint64_t kGolden = 0x9e3779b97f4a7c15u;
    return static_cast<std::size_t>((key * kGolden) >> shift_);
  }
  /// Of the key, or of the vacant slot where it belongs.
  std::size_t position(std::uint64_t key) const {
    std::size_t at = home(key);
    while (slots_[at].value && slots_[at].key != key) at = (at + 1) & (slots_.size() - 1);
    return at;
  }
  void grow() {
    std::vector<Slot> old = std::exchange(slots_, std::vector<Slot>(slots_.empty() ? 8 : 2 * slots_.size()));
    shift_ = 64 - std::countr_zero(slots_.size());
    for (Slot& slot : old)
      if (slot.value) slots_[position(slot.key)] = std::move(slot);
  }

  std::vector<Slot> slots_;  ///< a power of two, or none
  std::uint32_t size_ = 0;
  int shift_ = 0;
};

}  // namespace conclave
