// The acknowledgements that a reliable layer postpones, so that one can cover several messages of a sender.
#pragma once

#include <algorithm>
#include <compare>
#include <cstdint>
#include <optional>
#include <vector>

#include "core/assert.hpp"
#include "core/containers/prefetch.hpp"
#include "core/ids.hpp"
#include "core/outbox.hpp"
#include "core/time.hpp"
#include "protocols/delivery/copies.hpp"

namespace conclave {

/// Owns the list of senders that wait for an acknowledgement, and the one time at which all of them are answered. The
/// layer sets the timer for that time.
///
/// It guarantees that this time is no later than any message's limit, and that send() visits every sender whose slot is
/// filled, because only delay() can fill a slot.
class DelayedAcks {
 public:
  /// The delayed acknowledgement for one sender. The layer stores it in that sender's stream, which it loads anyway.
  class Slot {
   public:
    /// The number to acknowledge, or 0 if no acknowledgement waits.
    std::uint64_t sequence() const { return sequence_; }
    /// Call it when the sender gets this acknowledgement, or another one that covers it.
    void clear() { sequence_ = 0; }

   private:
    friend class DelayedAcks;
    std::uint64_t sequence_ = 0;
  };

  /// The fields in which acknowledgements to different senders can differ.
  struct Numbers {
    std::uint64_t epoch;
    std::uint64_t sequence;
    std::uint64_t low;
    auto operator<=>(const Numbers&) const = default;
  };

  /// Postpones the acknowledgement of a message until `limit` at the latest. It replaces the one in the slot, so it
  /// requires a higher number. Returns true if the timer must now be set for `limit`.
  bool delay(AgentId sender, Slot& slot, std::uint64_t sequence, Time limit) {
    CONCLAVE_ASSERT(sequence > slot.sequence_);
    if (slot.sequence_ == 0) senders_.push_back(sender);
    slot.sequence_ = sequence;
    if (limit >= due_) return false;
    due_ = limit;
    return true;
  }

  bool is_overdue(Time now) const { return now > due_; }

  /// Sends all delayed acknowledgements. Equal ones share a multicast, which is a broadcast if it is for all other
  /// `peers`. take(sender) must clear the sender's slot, and return the Numbers or nothing if the slot was empty.
  /// make(numbers) returns the message.
  template <class Take, class Make>
  void send(AgentRange peers, const Take& take, const Make& make, Outbox& out) {
    due_ = kNever;
    std::sort(senders_.begin(), senders_.end());

    copies_.clear();
    std::uint32_t answered_peers = 0;
    for (const AgentId sender : senders_) {
      const std::optional<Numbers> numbers = take(sender);
      if (!numbers) continue;
      copies_.add(sender, *numbers);
      answered_peers += peers.contains(sender);
    }

    const bool all = answered_peers == senders_.size() && answered_peers + 1 == peers.count;
    senders_.clear();
    copies_.send(
        Send{Recipients::range(peers), nullptr}, all, [&](const Numbers& numbers, AgentId) { return make(numbers); },
        out);
  }

  // Prefetching (core/containers/prefetch.hpp).

  [[gnu::always_inline]] void prefetch_for_delay() const { prefetch_bytes(senders_.data()); }
  [[gnu::always_inline]] void prefetch_for_send() const {
    prefetch_bytes(senders_.data());
    copies_.prefetch();
  }
  /// True if send() would visit no sender.
  bool empty() const { return senders_.empty(); }
  /// One of the senders that send() will visit. Requires !empty().
  AgentId any_sender() const { return senders_.front(); }

 private:
  /// A sender stays listed if its slot is cleared early, and is listed again if the slot is then filled again.
  std::vector<AgentId> senders_;
  Time due_ = kNever;
  Copies<Numbers> copies_;  ///< Only send() uses it. It is a field so that its memory is reused.
};

}  // namespace conclave
