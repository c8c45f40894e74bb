// The slots below the low watermark that a replica keeps while peers are catching up. Without them, each new checkpoint
// would send those peers back to a state transfer.
#pragma once

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <map>

#include "core/time.hpp"
#include "protocols/consensus/pbft/log.hpp"
#include "protocols/consensus/pbft/messages.hpp"

namespace conclave {

class PbftArchive {
 public:
  /// The peer needs the slots after `executed`, unless it has not asked again by `until`.
  void reserve(AgentId peer, std::uint64_t executed, Time until) { readers_[peer] = {executed, until}; }

  /// Takes the executed slots up to a new stable checkpoint, and drops those that no peer needs.
  void add(const std::map<std::uint64_t, PbftSlot>& slots, const PbftStablePtr& stable, Time now) {
    std::erase_if(readers_, [now](const auto& entry) { return entry.second.until < now; });
    std::uint64_t floor = stable->sequence;
    for (const auto& [peer, reader] : readers_) floor = std::min(floor, reader.executed);
    floor = std::max(floor, stable->sequence - std::min(stable->sequence, kSlotsMax));

    batches_.erase(batches_.begin(), batches_.upper_bound(floor));
    for (auto entry = slots.upper_bound(floor); entry != slots.end() && entry->first <= stable->sequence; ++entry)
      if (const BatchPtr batch = entry->second.decided_batch()) batches_[entry->first] = batch;

    proofs_[stable->sequence] = stable;
    if (const auto later = proofs_.upper_bound(floor); later != proofs_.begin())
      proofs_.erase(proofs_.begin(), std::prev(later));
  }

  /// The batch that was executed in this slot, or nullptr.
  BatchPtr batch(std::uint64_t sequence) const {
    const auto found = batches_.find(sequence);
    return found == batches_.end() ? nullptr : found->second;
  }
  /// The latest known stable checkpoint at or below this slot, or nullptr.
  PbftStablePtr stable_up_to(std::uint64_t sequence) const {
    const auto later = proofs_.upper_bound(sequence);
    return later == proofs_.begin() ? nullptr : std::prev(later)->second;
  }

 private:
  static constexpr std::uint64_t kSlotsMax = 100'000;
  struct Reader {
    std::uint64_t executed = 0;
    Time until{};
  };

  std::map<AgentId, Reader> readers_;
  std::map<std::uint64_t, BatchPtr> batches_;
  std::map<std::uint64_t, PbftStablePtr> proofs_;
};

}  // namespace conclave
