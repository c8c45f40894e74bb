// The items of one link in one array, so that they share cache lines and pages. Unlike a Pool, it is small enough for
// every agent to have several.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <utility>
#include <vector>

#include "core/containers/prefetch.hpp"

namespace conclave {

/// Empties a list, and frees its memory if that is large. Otherwise every link would keep that of its longest queue.
template <class List>
void clear_and_trim(List& list) {
  constexpr std::size_t kKeptCapacityMax = 512;
  if (list.capacity() > kKeptCapacityMax) list = List();
  list.clear();
}

/// An item keeps its slot until it is removed. References stay valid only until the next change of the list.
template <class Item>
class SlotList {
 public:
  bool empty() const { return items_.empty(); }
  std::size_t size() const { return items_.size() - free_.size(); }
  Item& operator[](std::uint32_t slot) { return items_[slot]; }
  const Item& operator[](std::uint32_t slot) const { return items_[slot]; }
  /// The items of all slots. A free slot has a default item.
  std::span<const Item> slots() const { return items_; }

  /// Returns the slot of the item. It is a new one only if none is free.
  std::uint32_t add(Item item) {
    if (free_.empty()) {
      items_.push_back(std::move(item));
      return static_cast<std::uint32_t>(items_.size() - 1);
    }

    const std::uint32_t slot = free_.back();
    free_.pop_back();
    items_[slot] = std::move(item);
    return slot;
  }

  /// The same for a default item, which it makes in place.
  std::uint32_t add_default() {
    if (free_.empty()) {
      items_.emplace_back();
      return static_cast<std::uint32_t>(items_.size() - 1);
    }

    const std::uint32_t slot = free_.back();
    free_.pop_back();
    return slot;
  }

  /// Begins to load the first slot, which is the only one that a quiet link uses.
  void prefetch() const { prefetch_bytes(items_.data(), sizeof(Item)); }

  /// After the last removal, the slots ascend from 0 again.
  void remove(std::uint32_t slot) {
    if (size() == 1) return clear();
    items_[slot] = {};
    free_.push_back(slot);
  }

  void clear() {
    clear_and_trim(items_);
    clear_and_trim(free_);
  }

 private:
  std::vector<Item> items_;
  std::vector<std::uint32_t> free_;
};

}  // namespace conclave
