// How an ordering layer keeps its positions on disk. It does not write itself: it reports each change to the durable
// reliable layer outside, which stores it in one transaction with the messages of that step.
#pragma once

#include <cstdint>
#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "core/choices.hpp"
#include "core/outbox.hpp"

namespace conclave {

/// Every stored position is a set of sequence numbers that only grows within an epoch, until it is erased.
enum class StoredSet : std::uint8_t {
  submitted,  ///< the numbers that the reliable layer has given to messages for the peer
  received,   ///< the numbers that the reliable layer has taken from the peer, or that the peer will not send any more
  dead,       ///< the ordering layer's numbers of the messages that the reliable layer has given up
  numbered,   ///< the numbers that the ordering layer has given to messages for the peer
  passed,     ///< the numbers that the ordering layer has delivered, or that the peer has declared gone
  discarded,  ///< the numbers that the peer has given up, and whose dependants must not be delivered
  generations,  ///< the generations of lanes that the ordering layer has ended
  released,     ///< the generations of lanes that the peer has released
};
template <>
struct Choices<StoredSet> {
  static constexpr std::pair<StoredSet, std::string_view> kNames[] = {
      {StoredSet::submitted, "submitted"},     {StoredSet::received, "received"}, {StoredSet::dead, "dead"},
      {StoredSet::numbered, "numbered"},       {StoredSet::passed, "passed"},     {StoredSet::discarded, "discarded"},
      {StoredSet::generations, "generations"}, {StoredSet::released, "released"}};
};

/// The numbers from `first` to `below` - 1 belong to a set. A later epoch of the peer replaces the whole set.
/// A range whose `below` is 0 erases the set.
struct StoredRange {
  StoredSet set = StoredSet::submitted;
  AgentId peer = kNobody;
  std::uint32_t lane = 0;
  std::uint64_t epoch = 0;
  std::uint64_t first = 0;
  std::uint64_t below = 0;
  static void fields(auto& self, auto& field) {
    field("set", self.set);
    field("peer", self.peer);
    field("lane", self.lane);
    field("epoch", self.epoch);
    field("first", self.first);
    field("below", self.below);
  }
};

// The following records are messages of an agent to itself, and never travel.

/// From a durable layer to the ordering layer, just before Start.
struct DeliveryResumed : RecordOf<DeliveryResumed> {
  static constexpr std::string_view kName = "delivery_resumed";
  std::uint64_t epoch = 0;
  bool defers = false;              ///< A delivery waits until its position is durable.
  std::vector<StoredRange> ranges;  ///< The ranges of each set are in ascending order.
  static void fields(auto&, auto&) {}
};

/// From the ordering layer to the durable layer.
struct DeliveryPosition : RecordOf<DeliveryPosition> {
  static constexpr std::string_view kName = "delivery_position";
  StoredRange range;
  static void fields(auto&, auto&) {}
};

/// From the ordering layer to the durable layer, which returns it after the next sync.
struct DeliveryDeferred : RecordOf<DeliveryDeferred> {
  static constexpr std::string_view kName = "delivery_deferred";
  AgentId from = kNobody;
  RecordPtr message;
  static void fields(auto&, auto&) {}
};

/// An entry of DeliveryForgotten::awaited. These numbers are dead letters, which the receiver must not skip.
struct DeliveryGap : RecordOf<DeliveryGap> {
  static constexpr std::string_view kName = "delivery_gap";
  std::uint32_t lane = 0;
  std::uint64_t first = 0;
  std::uint64_t below = 0;
  static void fields(auto&, auto&) {}
};

/// The ordering layer's end of this exchange. It does nothing unless a durable layer has called resume().
class Positions {
 public:
  void resume(const DeliveryResumed& resumed) {
    durable_ = true;
    defers_ = resumed.defers;
    epoch_ = resumed.epoch;
  }
  bool durable() const { return durable_; }
  /// The epoch in which the layer numbers its messages, if its process began at `start`.
  std::uint64_t epoch(std::uint64_t start) const { return durable_ ? epoch_ : start; }

  void store(AgentId self, const StoredRange& range, Outbox& out) const {
    if (!durable_) return;
    DeliveryPosition position;
    position.range = range;
    out.send(self, share(std::move(position)));
  }

  void erase(AgentId self, StoredSet set, AgentId peer, std::uint32_t lane, Outbox& out) const {
    store(self, {.set = set, .peer = peer, .lane = lane}, out);
  }

  /// Returns true if the message must not be delivered now, because it will come back in a DeliveryDeferred.
  bool defer(AgentId self, AgentId from, const RecordPtr& message, Outbox& out) const {
    if (!defers_) return false;
    DeliveryDeferred deferred;
    deferred.from = from;
    deferred.message = message;
    out.send(self, share(std::move(deferred)));
    return true;
  }

 private:
  bool durable_ = false;
  bool defers_ = false;
  std::uint64_t epoch_ = 0;
};

}  // namespace conclave
