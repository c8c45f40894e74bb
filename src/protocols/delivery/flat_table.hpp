// What an agent keeps for each of its peers, or for each lane with them: found with every message, so that a look-up
// goes to one place and not down a tree. A hash table with open addressing. The order of its slots reaches no result,
// as nobody can walk through it.
#pragma once

#include <bit>
#include <cstdint>
#include <deque>
#include <utility>
#include <vector>

namespace conclave {

/// Values stay where they are until the table goes.
template <class Value>
class FlatTable {
 public:
  FlatTable() = default;
  FlatTable(const FlatTable&) = delete;
  FlatTable& operator=(const FlatTable&) = delete;

  /// The value of a key, or nullptr.
  Value* find(std::uint64_t key) { return slots_.empty() ? nullptr : slots_[position(key)].value; }
  const Value* find(std::uint64_t key) const { return slots_.empty() ? nullptr : slots_[position(key)].value; }
  /// The value of a key, made by initial() if there is none.
  template <class Initial>
  Value& get(std::uint64_t key, Initial&& initial) {
    if (Value* known = find(key)) return *known;
    if (4 * (values_.size() + 1) > 3 * slots_.size()) grow();
    values_.push_back(initial());
    slots_[position(key)] = {key, &values_.back()};
    return values_.back();
  }

 private:
  /// The key is beside the pointer, so that neither a search nor growth touches the values of other keys.
  struct Slot {
    std::uint64_t key = 0;
    Value* value = nullptr;  ///< nullptr where nothing is
  };

  /// Of the key, or of the vacant slot where it belongs.
  std::size_t position(std::uint64_t key) const {
    constexpr std::uint64_t kGolden = 0x9e3779b97f4a7c15u;
    auto at = static_cast<std::size_t>((key * kGolden) >> shift_);
    while (slots_[at].value && slots_[at].key != key) at = (at + 1) & (slots_.size() - 1);
    return at;
  }
  void grow() {
    const std::vector<Slot> old = std::exchange(slots_, std::vector<Slot>(slots_.empty() ? 8 : 2 * slots_.size()));
    shift_ = 64 - std::countr_zero(slots_.size());
    for (const Slot& slot : old)
      if (slot.value) slots_[position(slot.key)] = slot;
  }

  std::vector<Slot> slots_;  ///< a power of two, or none
  std::deque<Value> values_;
  int shift_ = 0;
};

}  // namespace conclave
