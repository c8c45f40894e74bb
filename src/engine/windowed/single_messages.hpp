// What messages to single agents carry while they are on their way. The entry that announces an arrival says from whom,
// to whom, which one, when and whether, and has the slot of the rest. Copies that one step sends of one body share it.
#pragma once

#include <cstdint>

#include "core/record.hpp"
#include "core/time.hpp"
#include "engine/pool.hpp"

namespace conclave {

/// Never in two cache lines.
struct alignas(32) SingleMessage {
  static constexpr std::uint64_t kBytesMost = (std::uint64_t{1} << 56) - 1, kCopiesMost = 255;

  RecordPtr body;  ///< null while its slot is free
  Time departed;
  std::uint64_t bytes : 56 = 0;
  std::uint64_t copies : 8 = 0;  ///< that are still to arrive
};

class SingleMessages {
 public:
  /// The slot for one more copy. Requires a body whose bytes are the same each time, kBytesMost at most.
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
  /// Stays where it is until its last copy has arrived.
  const SingleMessage& operator[](std::uint32_t slot) const { return pool_[slot]; }
  [[gnu::always_inline]] void arrived(std::uint32_t slot) {
    SingleMessage& message = pool_[slot];
    if (message.copies > 1) return static_cast<void>(message.copies--);
    message.body.reset();
    pool_.give_back(slot);
  }
  /// After a rush others need the memory.
  void shrink() {
    constexpr std::uint32_t kKeptMost = 4096;
    if (pool_.made() > kKeptMost && pool_.all_free()) *this = {};
  }

 private:
  Pool<SingleMessage> pool_;
  SingleMessage* last_ = nullptr;
  std::uint32_t last_slot_ = 0;
};

}  // namespace conclave
