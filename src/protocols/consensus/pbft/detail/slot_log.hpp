// The log of a PBFT replica: its slots above the stable checkpoint, and how far it has accepted and executed them.
#pragma once

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <utility>

#include "core/assert.hpp"
#include "protocols/consensus/pbft/log.hpp"

namespace conclave {

/// Guarantees that slots are executed in order, each with its decided batch, unless a state replaces them. A slot is
/// discarded only after that, and then accepts no proposal again.
///
/// Callers count votes in the slots, but only this type adds and removes slots.
class PbftLog {
 public:
  using Slots = std::map<std::uint64_t, PbftSlot>;
  /// Some of the slots, each with its sequence number.
  template <class Iterator>
  struct Range {
    Iterator first, last;
    Iterator begin() const { return first; }
    Iterator end() const { return last; }
  };

  PbftLog() = default;
  /// The cache moves with the slots to which it points.
  PbftLog(PbftLog&& other) noexcept
      : executed_(other.executed_),
        accepted_(other.accepted_),
        slots_(std::move(other.slots_)),
        recent_(std::exchange(other.recent_, {})),
        truncated_(other.truncated_) {}

  /// Every slot up to this one has been executed.
  std::uint64_t executed() const { return executed_; }
  /// The highest slot with a proposal in the current view, or 0.
  std::uint64_t accepted() const { return accepted_; }

  const Slots& slots() const { return slots_; }
  Range<Slots::iterator> all() { return {slots_.begin(), slots_.end()}; }
  Range<Slots::reverse_iterator> newest_first() { return {slots_.rbegin(), slots_.rend()}; }
  Range<Slots::iterator> from(std::uint64_t first) { return {slots_.lower_bound(first), slots_.end()}; }
  Range<Slots::iterator> after(std::uint64_t sequence) { return {slots_.upper_bound(sequence), slots_.end()}; }
  Range<Slots::const_iterator> unexecuted() const { return {slots_.upper_bound(executed_), slots_.end()}; }

  /// Returns nullptr if the log has no such slot.
  const PbftSlot* find(std::uint64_t sequence) const {
    const auto found = slots_.find(sequence);
    return found == slots_.end() ? nullptr : &found->second;
  }
  PbftSlot* find(std::uint64_t sequence) { return const_cast<PbftSlot*>(std::as_const(*this).find(sequence)); }
  /// The caller bounds the log, by comparing a number from a message with the watermarks first.
  PbftSlot& find_or_add(std::uint64_t sequence) {
    Slots::value_type*& entry = recent_[sequence % kRecentSlots];
    if (!entry || entry->first != sequence) entry = &*slots_.try_emplace(slots_.end(), sequence);
    return entry->second;
  }

  /// Makes this the proposal of its slot in the current view. The batch is null if the replica lacks it.
  PbftSlot& accept(const PbftProposalPtr& proposal, const BatchPtr& batch) {
    CONCLAVE_ASSERT(proposal->sequence > truncated_);
    return restore_accepted(proposal, batch);
  }
  /// Counts the next slot as executed and returns its batch. Returns null, and stays where it is, unless that slot is
  /// decided and its batch is known.
  BatchPtr execute_next() {
    BatchPtr batch = find_or_add(executed_ + 1).decided_batch();
    if (batch) executed_++;
    return batch;
  }
  /// The replica has received the state after this slot, which it has not executed.
  void jump_to(std::uint64_t sequence) {
    CONCLAVE_ASSERT(sequence > executed_);
    executed_ = sequence;
  }
  /// Forgets the proposals and votes of the current view. Certificates, batches and decisions stay.
  void leave_view() {
    for (auto& [sequence, slot] : slots_) slot.leave_view();
    accepted_ = 0;
  }
  /// Discards the slots up to a stable checkpoint.
  void truncate(std::uint64_t sequence) {
    CONCLAVE_ASSERT(sequence <= executed_);

    // Few slots remain, so moving them to a new tree is cheaper than rebalancing this one for each of the others.
    Slots later;
    for (auto slot = slots_.upper_bound(sequence); slot != slots_.end();)
      later.insert(later.end(), slots_.extract(slot++));
    slots_ = std::move(later);

    recent_ = {};
    truncated_ = sequence;
  }

  /// The next two functions take records from the disk. They assert nothing, because Byzantine twins share a disk and
  /// mix their records.
  void restore_executed(std::uint64_t sequence) { executed_ = sequence; }
  PbftSlot& restore_accepted(const PbftProposalPtr& proposal, const BatchPtr& batch) {
    PbftSlot& slot = find_or_add(proposal->sequence);
    slot.proposal = proposal;
    if (batch) slot.keep(batch);
    accepted_ = std::max(accepted_, proposal->sequence);
    return slot;
  }

 private:
  static constexpr std::size_t kRecentSlots = 8;

  std::uint64_t executed_ = 0;
  std::uint64_t accepted_ = 0;
  Slots slots_;
  /// A cache for the last few slots, to which nearly all messages refer. The index is the number modulo the size.
  std::array<Slots::value_type*, kRecentSlots> recent_{};
  std::uint64_t truncated_ = 0;  ///< The slots up to this one have been discarded.
};

}  // namespace conclave
