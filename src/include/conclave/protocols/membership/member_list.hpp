// One member's list of its group. Only the differences from the initial list are stored, in which every member is alive
// at incarnation 0. So memory, and the CPU time of a full exchange, grow with the members that have ever been accused.
//
// Each update of each message asks for an entry. A directory of about one bucket for each entry answers in a few steps.
#pragma once

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <numeric>
#include <vector>

#include "core/containers/prefetch.hpp"
#include "core/ids.hpp"
#include "core/time.hpp"
#include "words/membership/messages.hpp"

namespace conclave {

class MemberList {
 public:
  struct Entry {
    AgentId member = kNobody;
    std::uint32_t incarnation = 0;
    AgentId accuser = kNobody;    ///< The accuser in the latest update.
    std::uint32_t suspicion = 0;  ///< Where the owner keeps the suspicion. It is valid only for a suspect.
    MemberState state = MemberState::alive;
    bool recently_dead : 1 = false;
    bool is_confirmed : 1 = false;  ///< The suspicion is known to need no further confirmation.
    std::uint16_t deaths = 0;       ///< The count tells an expiry from those of earlier deaths. It may wrap around.
  };

  explicit MemberList(std::uint32_t size) : size_(size) {}

  Entry operator[](AgentId member) const {
    const std::size_t at = position_of(member);
    return is_at(at, member) ? entries_[at] : Entry{.member = member};
  }
  /// The stored entries, in ascending order of the members.
  const std::vector<Entry>& differences() const { return entries_; }

  /// The number of members that are alive or suspect, including the list's owner.
  std::uint32_t living() const { return size_ - dead_; }
  std::uint32_t dead() const { return dead_; }
  /// The n of SWIM's formulas: the living and the recently dead.
  std::uint32_t known() const { return living() + recently_dead_; }

  /// A member that becomes dead counts as recently dead until `recent_until`, which must not decrease between calls.
  void set(const MemberUpdate& update, Time recent_until) {
    const std::size_t at = position_of(update.member);
    if (!is_at(at, update.member)) insert(at, update.member);
    Entry* const entry = &entries_[at];

    const bool was_dead = entry->state == MemberState::dead, is_dead = update.state == MemberState::dead;
    entry->incarnation = update.incarnation;
    entry->state = update.state;
    entry->accuser = update.accuser;
    entry->is_confirmed = false;
    if (was_dead == is_dead) return;

    if (is_dead) {
      dead_++;
    } else {
      dead_--;
    }
    mark_recent(*entry, is_dead);
    if (is_dead) expiries_.push_back({recent_until, update.member, ++entry->deaths});
  }

  /// Requires that the member is suspect. The mark lasts until its next update.
  void mark_confirmed(AgentId member) { entries_[position_of(member)].is_confirmed = true; }

  /// Requires that the member is suspect.
  void set_suspicion(AgentId member, std::uint32_t place) { entries_[position_of(member)].suspicion = place; }

  /// Loads the list into the cache at once, if so many lookups would otherwise wait for much of it piece by piece.
  void prefetch_for(std::size_t lookups) const {
    constexpr std::size_t kEntriesPerLookupMax = 32;
    if (entries_.empty() || entries_.size() > kEntriesPerLookupMax * lookups) return;
    prefetch_bytes(bucket_starts_.data(), bucket_starts_.size() * sizeof(std::uint32_t));
    prefetch_bytes(entries_.data(), entries_.size() * sizeof(Entry));
  }

  /// Ends the time for which members count as recently dead.
  void expire(Time now) {
    for (; !expiries_.empty() && expiries_.front().at <= now; expiries_.pop_front()) {
      Entry& entry = entries_[position_of(expiries_.front().member)];
      if (entry.deaths == expiries_.front().death) mark_recent(entry, false);
    }
  }

 private:
  struct Expiry {
    Time at;
    AgentId member;
    std::uint16_t death;
  };

  /// The first and the last bucket also take the members outside the directory's range.
  std::size_t bucket_of(AgentId member) const {
    const std::size_t offset = std::max<std::size_t>(index(member), first_index_) - first_index_;
    return std::min(offset >> bucket_bits_, bucket_starts_.size() - 2);
  }
  /// Returns the position that the member's entry has, or would get.
  std::size_t position_of(AgentId member) const {
    if (entries_.empty()) return 0;
    const std::size_t bucket = bucket_of(member);
    const Entry* const first = entries_.data();
    const auto is_before = [member](const Entry& entry) { return entry.member < member; };
    return static_cast<std::size_t>(
        std::partition_point(first + bucket_starts_[bucket], first + bucket_starts_[bucket + 1], is_before) - first);
  }
  bool is_at(std::size_t at, AgentId member) const { return at < entries_.size() && entries_[at].member == member; }

  void insert(std::size_t at, AgentId member) {
    entries_.insert(entries_.begin() + static_cast<std::ptrdiff_t>(at), {.member = member});
    if (std::has_single_bit(entries_.size())) return rebuild_directory();
    for (std::size_t bucket = bucket_of(member) + 1; bucket < bucket_starts_.size(); bucket++) bucket_starts_[bucket]++;
  }
  /// Spreads the buckets over the present entries. It makes enough of them for twice as many.
  void rebuild_directory() {
    first_index_ = index(entries_.front().member);
    const std::size_t span = index(entries_.back().member) - first_index_;
    bucket_bits_ = static_cast<std::uint32_t>(std::bit_width(span / (2 * entries_.size())));

    bucket_starts_.assign(2 * entries_.size() + 1, 0);
    for (const Entry& entry : entries_) bucket_starts_[bucket_of(entry.member) + 1]++;
    std::partial_sum(bucket_starts_.begin(), bucket_starts_.end(), bucket_starts_.begin());
  }

  void mark_recent(Entry& entry, bool recent) {
    if (recent && !entry.recently_dead) recently_dead_++;
    if (!recent && entry.recently_dead) recently_dead_--;
    entry.recently_dead = recent;
  }

  std::uint32_t size_;
  std::uint32_t dead_ = 0;
  std::uint32_t recently_dead_ = 0;
  std::vector<Entry> entries_;
  /// The position of each bucket's first entry, and then the number of entries. A bucket covers 2^bucket_bits_ members.
  std::vector<std::uint32_t> bucket_starts_;
  std::uint32_t first_index_ = 0;
  std::uint32_t bucket_bits_ = 0;
  std::deque<Expiry> expiries_;
};

}  // namespace conclave
