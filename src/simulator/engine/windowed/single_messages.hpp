// Stores the bodies of unicast messages in flight. An arrival's queue entry holds the sender, receiver, number, time
// and loss of a copy, and refers to a slot here for the rest. Copies of one body from the same step share a slot,
// because page faults cost more than a prefetched lookup in a pool.
#pragma once

#include <cstdint>
#include <vector>

#include "core/record.hpp"
#include "core/time.hpp"
#include "simulator/engine/network/inflow.hpp"
#include "simulator/engine/pool.hpp"

namespace conclave {

/// Aligned so that it never spans two cache lines.
struct alignas(32) SingleMessage {
  static constexpr std::uint64_t kBytesMost = (std::uint64_t{1} << 56) - 1, kCopiesMost = 255;

  RecordPtr body;  ///< the body is null while the slot is free
  Time departed;
  std::uint64_t bytes : 56 = 0;
  std::uint64_t copies : 8 = 0;  ///< the number of copies that are still in flight
};

class SingleMessages {
 public:
  /// Adds a copy and returns its slot. Requires that `bytes` is at most kBytesMost, and equal for all copies of a body.
  [[gnu::always_inline]] std::uint32_t add(const RecordPtr& body, Time departed, std::uint64_t bytes) {
    if (!last_ || last_->body != body || last_->departed != departed || last_->copies == SingleMessage::kCopiesMost) {
      last_slot_ = pool_.take();
      last_ = &pool_[last_slot_];
      last_->body = body;
      last_->departed = departed;
      last_->bytes = bytes & SingleMessage::kBytesMost;
      last_->copies = 1;
    } else {
      last_->copies++;
    }
    return last_slot_;
  }
  /// Adds a copy with its feed. Requires that all copies are added in this way.
  std::uint32_t add(const RecordPtr& body, Time departed, std::uint64_t bytes, Feed feed) {
    if (last_ && feeds_[last_slot_] != feed) last_ = nullptr;
    const std::uint32_t slot = add(body, departed, bytes);
    if (slot == feeds_.size()) feeds_.emplace_back();
    feeds_[slot] = feed;
    return slot;
  }
  const Feed& feed(std::uint32_t slot) const { return feeds_[slot]; }

  /// The reference stays valid until the message's last copy has arrived.
  const SingleMessage& operator[](std::uint32_t slot) const { return pool_[slot]; }
  [[gnu::always_inline]] void arrived(std::uint32_t slot) {
    SingleMessage& message = pool_[slot];
    if (message.copies > 1) {
      message.copies--;
      return;
    }

    message.body.reset();
    pool_.give_back(slot);
  }
  /// Frees the pool if a burst of traffic has made it large and it is now empty.
  void shrink() {
    constexpr std::uint32_t kKeptMost = 4096;
    if (pool_.made() > kKeptMost && pool_.all_free()) *this = {};
  }

 private:
  Pool<SingleMessage> pool_;
  std::vector<Feed> feeds_;  ///< The feed of each slot is kept apart, because runs on equal links need none.
  SingleMessage* last_ = nullptr;
  std::uint32_t last_slot_ = 0;
};

}  // namespace conclave
