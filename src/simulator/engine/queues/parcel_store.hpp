// The parcels that are on their way to the agents of one thread, or wait there.
//
// A parcel has left the cache by the time it arrives. Those of one sender mostly arrive in the order in which they were
// sent, so taking one starts to load the next.
#pragma once

#include <cstdint>
#include <utility>
#include <vector>

#include "core/containers/prefetch.hpp"
#include "simulator/engine/pool.hpp"
#include "simulator/engine/queues/parcel.hpp"

namespace conclave {

class ParcelStore {
 public:
  const LinkParcel& operator[](std::uint32_t slot) const { return stored_[slot].parcel; }
  void prefetch(std::uint32_t slot) const { prefetch_bytes(&stored_[slot], sizeof(Stored)); }

  /// Returns the slot of the parcel.
  std::uint32_t put(LinkParcel&& parcel) {
    const std::uint32_t slot = stored_.take();
    stored_[slot].parcel = std::move(parcel);
    stored_[slot].follower = kNone;
    return slot;
  }

  /// Like put(), for a parcel that probably arrives after the previous one of its sender.
  std::uint32_t put_in_flight(LinkParcel&& parcel) {
    const std::uint32_t sender = index(parcel.id.from), slot = put(std::move(parcel));
    if (sender >= latest_of_senders_.size()) latest_of_senders_.resize(sender + 1, kNone);
    const std::uint32_t previous = std::exchange(latest_of_senders_[sender], slot);
    if (previous != kNone) stored_[previous].follower = slot;
    return slot;
  }

  LinkParcel take(std::uint32_t slot) {
    Stored& stored = stored_[slot];
    if (stored.follower != kNone) prefetch(stored.follower);
    stored_.give_back(slot);
    return std::move(stored.parcel);
  }

 private:
  static constexpr std::uint32_t kNone = UINT32_MAX;

  struct Stored {
    LinkParcel parcel;
    std::uint32_t follower = kNone;  ///< It is only a hint, because either slot may have been used again.
  };

  Pool<Stored> stored_;
  std::vector<std::uint32_t> latest_of_senders_;
};

}  // namespace conclave
