// One member's list of its group. Only the differences from the initial list are stored, in which every member is alive
// at incarnation 0. So memory, and the CPU time of a full exchange, grow with the members that have ever been accused.
#pragma once

#include <algorithm>
#include <cstdint>
#include <deque>
#include <vector>

#include "core/ids.hpp"
#include "core/time.hpp"
#include "words/membership/messages.hpp"

namespace conclave {

class MemberList {
 public:
  struct Entry {
    AgentId member = kNobody;
    std::uint32_t incarnation = 0;
    AgentId accuser = kNobody;  ///< The accuser in the latest update.
    MemberState state = MemberState::alive;
    bool recently_dead : 1 = false;
    bool is_confirmed : 1 = false;  ///< The suspicion is known to need no further confirmation.
    std::uint16_t deaths = 0;       ///< The count tells an expiry from those of earlier deaths. It may wrap around.
  };

  explicit MemberList(std::uint32_t size) : size_(size) {}

  Entry operator[](AgentId member) const {
    const auto found = std::ranges::lower_bound(entries_, member, {}, &Entry::member);
    return found != entries_.end() && found->member == member ? *found : Entry{.member = member};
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
    auto entry = std::ranges::lower_bound(entries_, update.member, {}, &Entry::member);
    if (entry == entries_.end() || entry->member != update.member)
      entry = entries_.insert(entry, {.member = update.member});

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
  void mark_confirmed(AgentId member) {
    std::ranges::lower_bound(entries_, member, {}, &Entry::member)->is_confirmed = true;
  }

  /// Ends the time for which members count as recently dead.
  void expire(Time now) {
    for (; !expiries_.empty() && expiries_.front().at <= now; expiries_.pop_front()) {
      Entry& entry = *std::ranges::lower_bound(entries_, expiries_.front().member, {}, &Entry::member);
      if (entry.deaths == expiries_.front().death) mark_recent(entry, false);
    }
  }

 private:
  struct Expiry {
    Time at;
    AgentId member;
    std::uint16_t death;
  };

  void mark_recent(Entry& entry, bool recent) {
    if (recent && !entry.recently_dead) recently_dead_++;
    if (!recent && entry.recently_dead) recently_dead_--;
    entry.recently_dead = recent;
  }

  std::uint32_t size_;
  std::uint32_t dead_ = 0;
  std::uint32_t recently_dead_ = 0;
  std::vector<Entry> entries_;
  std::deque<Expiry> expiries_;
};

}  // namespace conclave
