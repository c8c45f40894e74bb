// The messages that a reliable layer has received, and that the ordering layer inside it holds until their turn.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "core/assert.hpp"
#include "core/ids.hpp"

namespace conclave {

/// Owns the held messages, the tickets by which the ordering layer names them, and the messages that it has released in
/// the current step. It sends nothing.
///
/// It guarantees that delivered_up_to() stays below every held message of a sender. So no cumulative acknowledgement
/// lets the sender forget a message that the receiver can still lose.
class HeldMessages {
 public:
  /// The sender of a message and its sequence number.
  using Name = std::pair<AgentId, std::uint64_t>;

  /// The ordering layer is about to get this message.
  void begin_hand_over(const Name& message) { handed_over_ = message; }

  /// The ordering layer has buffered the message of the last hand-over, and will name it by `ticket`.
  void hold(std::uint64_t ticket) {
    held_.insert(handed_over_);
    by_ticket_.insert_or_assign(ticket, handed_over_);
  }

  /// The message has left the ordering layer's buffer. Returns its name, or nothing if the ticket is unknown.
  std::optional<Name> release(std::uint64_t ticket) {
    const auto found = by_ticket_.find(ticket);
    if (found == by_ticket_.end()) return std::nullopt;
    const Name message = found->second;
    by_ticket_.erase(found);
    held_.erase(message);
    released_.push_back(message);
    return message;
  }

  /// Drops the messages and tickets of a sender that numbers its messages anew. Requires that all released messages
  /// have been acknowledged, because their numbers would now name other messages.
  void forget_sender(AgentId sender) {
    CONCLAVE_ASSERT(released_.empty());
    std::erase_if(by_ticket_, [&](const auto& entry) { return entry.second.first == sender; });
    held_.erase(held_.lower_bound({sender, 0}), held_.upper_bound({sender, std::numeric_limits<std::uint64_t>::max()}));
  }

  bool contains(const Name& message) const { return !held_.empty() && held_.contains(message); }

  /// The number up to which all messages of a sender are delivered, if all up to `received` have arrived.
  std::uint64_t delivered_up_to(AgentId sender, std::uint64_t received) const {
    if (held_.empty()) return received;
    const auto first = held_.lower_bound({sender, 0});
    return first == held_.end() || first->first != sender ? received : std::min(received, first->second - 1);
  }

  /// Calls acknowledge(sender, sequence) in ascending order for the messages that were released since the last call.
  /// It omits those that a cumulative acknowledgement covers: the one for their sender's last released message, or the
  /// one that `answered` has already got in this step. received(sender) returns the argument for delivered_up_to().
  template <class Received, class Acknowledge>
  void acknowledge_released(AgentId answered, const Received& received, const Acknowledge& acknowledge) {
    if (released_.empty()) return;
    std::sort(released_.begin(), released_.end());
    for (std::size_t i = 0; i < released_.size(); i++) {
      const auto& [sender, sequence] = released_[i];
      const bool last = i + 1 == released_.size() || released_[i + 1].first != sender;
      const bool covered = (sender == answered || !last) && sequence <= delivered_up_to(sender, received(sender));
      if (!covered) acknowledge(sender, sequence);
    }
    released_.clear();
  }

 private:
  Name handed_over_{kNobody, 0};
  std::set<Name> held_;
  std::map<std::uint64_t, Name> by_ticket_;
  std::vector<Name> released_;
};

}  // namespace conclave
