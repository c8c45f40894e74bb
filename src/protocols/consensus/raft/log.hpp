// A replica's log in Raft: entries counted from 1, each with the term of the leader that made it. If two logs hold an
// entry with the same index and term, they are equal up to there (Log Matching, section 5.3): a replica accepts entries
// only behind an entry that it has, so this follows by induction.
//
// Entries up to base() have been executed and discarded. Only the term of the last of them is kept.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <string>
#include <vector>

#include "core/assert.hpp"
#include "core/digest.hpp"
#include "protocols/consensus/raft/messages.hpp"

namespace conclave {

/// What a slot that holds no request decides.
inline Digest no_op_digest() {
  static const Digest digest = Digest::of("no-op");
  return digest;
}

class RaftLog {
 public:
  struct Slot {
    RaftEntry entry;
    Digest digest;  ///< of the request or the stage, or no_op_digest()
  };

  std::uint64_t base() const { return base_; }
  std::uint64_t last_index() const { return base_ + slots_.size(); }
  std::uint64_t last_term() const { return term_at(last_index()); }
  /// 0 where the log has no entry: before its base and behind its end.
  std::uint64_t term_at(std::uint64_t index) const {
    return index == base_ ? base_term_ : index < base_ || index > last_index() ? 0 : at(index).entry.term;
  }
  /// Discarded entries are committed, so they are those of every later leader.
  bool holds(std::uint64_t index, std::uint64_t term) const {
    return index < base_ || (index <= last_index() && term_at(index) == term);
  }
  /// Requires base() < index <= last_index().
  const Slot& at(std::uint64_t index) const {
    CONCLAVE_ASSERT(base_ < index && index <= last_index());
    return slots_[index - base_ - 1];
  }
  /// The latest stage up to `index`, which may be a discarded entry but not one before an installed snapshot.
  RaftStage stage_at(std::uint64_t index) const {
    const auto later = std::ranges::upper_bound(stages_, index, {}, &RaftStage::index);
    return later == stages_.begin() ? RaftStage() : *(later - 1);
  }

  /// Returns the new last index.
  std::uint64_t append(const RaftEntry& entry) {
    slots_.push_back({entry, entry.request ? entry.request->digest() : no_op_digest()});
    if (entry.stage) {
      slots_.back().digest = Digest::of("stage " + std::to_string(*entry.stage));
      stages_.push_back({*entry.stage, last_index()});
    }
    return last_index();
  }
  /// Forgets `index` and all behind it.
  void truncate(std::uint64_t index) {
    slots_.resize(std::min<std::size_t>(slots_.size(), std::max(index - 1, base_) - base_));
    while (!stages_.empty() && stages_.back().index > last_index()) stages_.pop_back();
  }
  /// Discards the entries up to `index`. Requires that they are executed.
  void compact(std::uint64_t index) {
    CONCLAVE_ASSERT(index <= last_index());
    for (; base_ < index; base_++) {
      base_term_ = slots_.front().entry.term;
      slots_.pop_front();
    }
  }
  /// Replaces the log by a snapshot that ends with this entry.
  void reset(std::uint64_t index, std::uint64_t term, RaftStage stage = {}) {
    slots_.clear();
    stages_ = {stage};
    base_ = index;
    base_term_ = term;
  }
  /// At most `count` entries from `index` on.
  std::vector<RaftEntry> slice(std::uint64_t index, std::uint64_t count) const {
    std::vector<RaftEntry> entries;
    for (; index <= last_index() && entries.size() < count; index++) entries.push_back(at(index).entry);
    return entries;
  }
  /// The approximate size on the wire of `count` entries from `index` on. Requires that they exist.
  std::uint64_t bytes(std::uint64_t index, std::uint64_t count) const {
    std::uint64_t total = 0;
    for (const std::uint64_t end = index + count; index < end; index++)
      total += at(index).entry.request ? at(index).entry.request->bytes() : sizeof(RaftEntry::term);
    return total;
  }

  /// True if a log that ends with (index, term) lacks nothing that this one has been promised to keep (section 5.4.1).
  bool not_ahead_of(std::uint64_t index, std::uint64_t term) const {
    return term != last_term() ? term > last_term() : index >= last_index();
  }

  /// Where the run of entries begins that have the term of `index`. Requires 1 <= index <= last_index().
  std::uint64_t first_of_term_at(std::uint64_t index) const {
    while (index > base_ + 1 && term_at(index - 1) == term_at(index)) index--;
    return index;
  }
  /// The last entry of a term that is not behind `until`; 0 if there is none.
  std::uint64_t last_of_term(std::uint64_t term, std::uint64_t until) const {
    std::uint64_t index = std::min(until, last_index());
    while (index > 0 && term_at(index) > term) index--;
    return index > 0 && term_at(index) == term ? index : 0;
  }

 private:
  std::uint64_t base_ = 0;
  std::uint64_t base_term_ = 0;
  std::deque<Slot> slots_;
  std::vector<RaftStage> stages_;  ///< in ascending order
};

}  // namespace conclave
