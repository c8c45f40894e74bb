// The messages and transfers that wait for their sender's own link. The copies of a broadcast share what they have in
// common, so each takes a quarter of the memory of a parcel.
#pragma once

#include <cstdint>
#include <memory>

#include "core/containers/prefetch.hpp"
#include "simulator/engine/queues/parcel.hpp"
#include "simulator/engine/queues/slot_list.hpp"

namespace conclave {

class OutgoingCopies {
 public:
  /// Stores the whole message for one receiver, and returns its slot. Of the parcel's times, only `left` is kept.
  std::uint32_t add(LinkParcel&& whole);
  void remove(std::uint32_t slot);

  /// The parcel that was added, with the `offset` and the time `alone` of the pieces that have been sent.
  LinkParcel parcel(std::uint32_t slot) const;
  Time departed(std::uint32_t slot) const { return messages_[copies_[slot].message].id.departed; }
  /// Records that a piece has been sent, which took this long.
  void advance(std::uint32_t slot, std::uint64_t bytes, Duration takes);
  void prefetch(std::uint32_t slot) const { prefetch_bytes(&copies_[slot], sizeof(Copy)); }

 private:
  static constexpr std::uint32_t kNone = UINT32_MAX;

  struct Message {
    CopyId id{};
    RecordPtr body{};
    std::uint64_t bytes = 0;
    std::uint32_t copies = 0;  ///< As in LinkParcel.
    std::uint8_t priority = 0;
    bool is_transfer = false;
    std::uint32_t waiting = 0;  ///< The number of its copies that are stored.

    bool describes(const LinkParcel& parcel) const;
  };
  struct Copy {
    std::uint32_t message = 0;
    AgentId to{};
    std::uint64_t offset = 0;
    Time left{};
    Duration alone{};
    std::shared_ptr<const RadioCopy> radio{};
  };

  SlotList<Message> messages_;
  SlotList<Copy> copies_;
  std::uint32_t latest_ = kNone;  ///< The message of the latest copy, unless it has been removed.
};

}  // namespace conclave
