// A hash table for the state of one link. Unlike in a FlatMap, an entry keeps its slot, so that it can be reached
// without a search, and entries that were added together lie together. An unused table allocates nothing. The entries
// cannot be listed, so no order of hashes reaches a result.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "core/assert.hpp"
#include "core/random.hpp"
#include "simulator/engine/queues/slot_list.hpp"

namespace conclave {

/// A key is `kWords` numbers. References stay valid only until the next insertion or removal.
template <std::size_t kWords, class Mapped>
class SlotMap {
 public:
  using Key = std::array<std::uint64_t, kWords>;

  bool empty() const { return entries_.empty(); }
  std::size_t size() const { return entries_.size(); }
  Mapped& at_slot(std::uint32_t slot) { return entries_[slot].value; }
  const Mapped& at_slot(std::uint32_t slot) const { return entries_[slot].value; }
  const Key& key_at(std::uint32_t slot) const { return entries_[slot].key; }

  /// Returns the value with this key, or null.
  const Mapped* find(const Key& key) const {
    const std::uint32_t slot = slot_of(key);
    return slot == kNone ? nullptr : &at_slot(slot);
  }
  Mapped* find(const Key& key) { return const_cast<Mapped*>(std::as_const(*this).find(key)); }

  /// Keeps an existing value. Returns the slot of the key, and whether it is new.
  std::pair<std::uint32_t, bool> insert(const Key& key, Mapped value) {
    const std::pair<std::uint32_t, bool> inserted = insert(key);
    if (inserted.second) at_slot(inserted.first) = std::move(value);
    return inserted;
  }
  std::pair<std::uint32_t, bool> insert(const Key& key) {
    if (const std::uint32_t known = slot_of(key); known != kNone) return {known, false};
    if (2 * size() >= buckets_.size()) grow();

    const std::uint32_t slot = entries_.add_default();
    Entry& entry = entries_[slot];
    entry.next = std::exchange(buckets_[bucket_of(key)], slot);
    for (std::size_t i = 0; i < kWords; i++) entry.key[i] = key[i];
    return {slot, true};
  }
  Mapped& operator[](const Key& key) { return at_slot(insert(key).first); }

  /// Does nothing if there is no such key.
  void erase(const Key& key) {
    if (empty()) return;
    std::uint32_t* link = &buckets_[bucket_of(key)];
    while (*link != kNone && !has_key(*link, key)) link = &entries_[*link].next;
    if (*link == kNone) return;

    entries_.remove(std::exchange(*link, entries_[*link].next));

    // Empty buckets spare the next busy period its growth, unless they are so many that their memory matters.
    constexpr std::size_t kKeptBucketsMax = 1024;
    if (empty() && buckets_.size() > kKeptBucketsMax) clear_and_trim(buckets_);
  }

  /// Removes the entries whose values the function selects. The others may get new slots.
  template <class IsRemoved>
  void erase_if(const IsRemoved& is_removed) {
    std::vector<std::uint32_t> kept;
    for (const std::uint32_t first : buckets_)
      for (std::uint32_t slot = first; slot != kNone; slot = entries_[slot].next)
        if (!is_removed(entries_[slot].value)) kept.push_back(slot);
    std::ranges::sort(kept);

    SlotMap rest;
    for (const std::uint32_t slot : kept) rest.insert(entries_[slot].key, std::move(entries_[slot].value));
    *this = std::move(rest);
  }

  /// As in SlotList.
  void prefetch() const {
    entries_.prefetch();
    prefetch_bytes(buckets_.data());
  }

  void clear() {
    entries_.clear();
    clear_and_trim(buckets_);
  }

 private:
  static constexpr std::uint32_t kNone = UINT32_MAX;

  struct Entry {
    Key key{};
    Mapped value{};
    std::uint32_t next = kNone;  ///< The next slot of its bucket.
  };

  /// Keys that differ only in their last bits, like the receivers of a broadcast, get neighbouring buckets.
  std::size_t bucket_of(const Key& key) const {
    constexpr std::uint64_t kNeighbours = 16;
    std::uint64_t hash = 0;
    for (std::size_t i = 0; i + 1 < kWords; i++) hash = mix(hash + key[i]);
    return (mix(hash + key.back() / kNeighbours) + key.back() % kNeighbours) & (buckets_.size() - 1);
  }

  /// The comparison of two arrays would call memcmp.
  bool has_key(std::uint32_t slot, const Key& key) const {
    for (std::size_t i = 0; i < kWords; i++)
      if (entries_[slot].key[i] != key[i]) return false;
    return true;
  }

  std::uint32_t slot_of(const Key& key) const {
    if (empty()) return kNone;
    std::uint32_t slot = buckets_[bucket_of(key)];
    while (slot != kNone && !has_key(slot, key)) slot = entries_[slot].next;
    return slot;
  }

  void chain(std::uint32_t slot) { entries_[slot].next = std::exchange(buckets_[bucket_of(key_at(slot))], slot); }

  /// The table grows only when it has more entries than ever with these buckets, so no slot is free.
  void grow() {
    constexpr std::size_t kBucketsMin = 8;
    CONCLAVE_ASSERT(entries_.slots().size() == size());
    buckets_.assign(std::max(kBucketsMin, 2 * buckets_.size()), kNone);
    for (std::uint32_t slot = 0; slot < size(); slot++) chain(slot);
  }

  SlotList<Entry> entries_;
  std::vector<std::uint32_t> buckets_;  ///< The first slot of each. Their number is 0 or a power of two.
};

}  // namespace conclave
