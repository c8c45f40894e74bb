// A cache for the last few slots of a PBFT replica's log, to which nearly all messages refer.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>

#include "protocols/consensus/pbft/log.hpp"

namespace conclave {

/// It points into one map of slots, so every slot must leave that map through erase_up_to().
class PbftRecentSlots {
 public:
  using Slots = std::map<std::uint64_t, PbftSlot>;

  PbftRecentSlots() = default;
  /// A copy belongs to another map, so it starts empty.
  PbftRecentSlots(const PbftRecentSlots& /*other*/) {}
  PbftRecentSlots& operator=(const PbftRecentSlots&) = delete;

  PbftSlot& find_or_add(Slots& slots, std::uint64_t sequence) {
    Slots::value_type*& entry = entries_[sequence % kEntries];
    if (!entry || entry->first != sequence) entry = &*slots.try_emplace(slots.end(), sequence);
    return entry->second;
  }

  /// Erases this slot and all earlier ones.
  void erase_up_to(Slots& slots, std::uint64_t sequence) {
    slots.erase(slots.begin(), slots.upper_bound(sequence));
    entries_ = {};
  }

 private:
  static constexpr std::size_t kEntries = 8;
  std::array<Slots::value_type*, kEntries> entries_{};  ///< The index is the sequence number modulo the size.
};

}  // namespace conclave
