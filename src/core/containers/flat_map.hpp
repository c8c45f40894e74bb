// A hash table with open addressing, for the tables that every model call touches. No order of its slots reaches a
// result: the only way to list its entries sorts them.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <utility>
#include <vector>

#include "core/random.hpp"

namespace conclave {

/// A key is `kWords` numbers. Pointers to values stay valid until the next insertion or removal.
template <std::size_t kWords, class Mapped>
class FlatMap {
 public:
  using Key = std::array<std::uint64_t, kWords>;

  std::size_t size() const { return size_; }

  /// Returns the value with this key, or null.
  const Mapped* find(const Key& key) const {
    const Slot& slot = slots_[position(key)];
    return slot.used ? &slot.value : nullptr;
  }
  Mapped* find(const Key& key) { return const_cast<Mapped*>(std::as_const(*this).find(key)); }

  /// Keeps an existing value. Returns the value with this key, and whether it is new.
  std::pair<Mapped*, bool> insert(const Key& key, Mapped value = {}) {
    if (4 * (size_ + 1) > 3 * slots_.size()) grow();

    Slot& slot = slots_[position(key)];
    if (slot.used) return {&slot.value, false};
    slot = {key, std::move(value), true};
    size_++;
    return {&slot.value, true};
  }
  Mapped& operator[](const Key& key) { return *insert(key).first; }

  /// Returns false if there is no such key.
  bool erase(const Key& key) {
    std::size_t gap = position(key);
    if (!slots_[gap].used) return false;

    // An entry moves into the gap if a search for it would pass there.
    for (std::size_t at = (gap + 1) & mask(); slots_[at].used; at = (at + 1) & mask())
      if (((at - home(slots_[at].key)) & mask()) >= ((at - gap) & mask()))
        slots_[std::exchange(gap, at)] = std::move(slots_[at]);

    slots_[gap] = {};
    size_--;
    return true;
  }

  /// Returns the keys in ascending order.
  std::vector<Key> keys() const {
    std::vector<Key> all;
    for (const Slot& slot : slots_)
      if (slot.used) all.push_back(slot.key);
    std::sort(all.begin(), all.end());
    return all;
  }

 private:
  struct Slot {
    Key key{};
    Mapped value{};
    bool used = false;
  };

  std::size_t mask() const { return slots_.size() - 1; }
  std::size_t home(const Key& key) const {
    std::uint64_t hash = 0;
    for (const std::uint64_t word : key) hash = mix(hash + word);
    return hash & mask();
  }
  static bool same(const Key& one, const Key& other) {
    std::uint64_t difference = 0;
    for (std::size_t i = 0; i < kWords; i++) difference |= one[i] ^ other[i];
    return difference == 0;
  }
  /// Returns the index of the key's slot, or of the vacant slot where the key belongs.
  std::size_t position(const Key& key) const {
    std::size_t at = home(key);
    while (slots_[at].used && !same(slots_[at].key, key)) at = (at + 1) & mask();
    return at;
  }
  void grow() {
    std::vector<Slot> old = std::exchange(slots_, std::vector<Slot>(2 * slots_.size()));
    for (Slot& slot : old)
      if (slot.used) slots_[position(slot.key)] = std::move(slot);
  }

  std::vector<Slot> slots_ = std::vector<Slot>(4);  ///< their number is a power of two, and at least one is vacant
  std::size_t size_ = 0;
};

}  // namespace conclave
