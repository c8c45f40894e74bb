// What an author in `atomic_broadcast` knows of the copies of its bundles. Each copy ends once: as delivered when its
// receiver has reported that, or as given up.
#pragma once

#include <cstdint>
#include <map>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/delivery/total/atomic_messages.hpp"
#include "words/delivery/messages.hpp"

namespace conclave::atomic {

class Receipts {
 public:
  explicit Receipts(AgentRange members) : members_(members) {}

  /// The furthest position that a member has reported.
  const Position& position(AgentId member) const;

  void sent(const BundlePtr& bundle);
  void ordered(std::uint64_t number, std::uint64_t index);
  void reported(AgentId member, const Position& position);
  /// The reliable layer's notice about the author's own transmission of a bundle.
  void transmitted(const DeliveryNotice& notice, const Bundle& bundle);
  /// Gives up the copies of a bundle whose index will never be known.
  void abandon(std::uint64_t number);
  /// Gives up the copies of bundles up to this index, which the author no longer has.
  void forget(std::uint64_t floor);

  /// The notices for the inner protocol since the last call, one for each message and receiver.
  std::vector<RecordPtr> take_notices() { return std::exchange(notices_, {}); }

 private:
  struct Copy {
    BundlePtr bundle;
    std::uint64_t index = 0;  ///< the bundle's index in the order, or 0 until it has one
    std::uint32_t attempts = 1;
  };
  /// The key is the receiver and the bundle's number.
  using Copies = std::map<std::pair<AgentId, std::uint64_t>, Copy>;

  void settle(AgentId member, const Position& position);
  Copies::iterator end(Copies::iterator copy, std::string_view state);

  AgentRange members_;
  std::map<AgentId, Position> positions_;  ///< the furthest position of each member that has reported one
  Copies open_;
  std::vector<RecordPtr> notices_;
  bool confirms_ = false;         ///< the reliable layer has `confirm`, which its first confirmation reveals
  std::vector<RecordPtr> early_;  ///< the first confirmations, which wait here while `confirms_` is false
};

}  // namespace conclave::atomic
