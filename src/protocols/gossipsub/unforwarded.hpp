// What a peer knows about messages that it has not forwarded yet: those that it holds back, and the peers that have
// them already.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "protocols/gossip/dissemination.hpp"

namespace conclave {

/// Messages that are being validated, and own messages during `publish_delay`.
class GossipSubDelays {
 public:
  struct Delayed {
    AgentId from;
    GossipCopy copy;
    bool own;
  };

  /// The messages by their number, which is the order of arrival.
  const std::map<std::uint64_t, Delayed>& all() const { return delayed_; }
  bool contains(const GossipId& id) const { return ids_.contains(id); }
  std::size_t validating() const { return validating_; }

  /// Returns the number of the message.
  std::uint64_t add(Delayed message) {
    ids_.insert(id_of(message.copy));
    validating_ += !message.own;
    delayed_.emplace_hint(delayed_.end(), ++last_, std::move(message));
    return last_;
  }
  std::optional<Delayed> take(std::uint64_t number) {
    auto entry = delayed_.extract(number);
    if (!entry) return std::nullopt;
    ids_.erase(id_of(entry.mapped().copy));
    validating_ -= !entry.mapped().own;
    return std::move(entry.mapped());
  }

 private:
  std::map<std::uint64_t, Delayed> delayed_;
  std::set<GossipId> ids_;
  std::size_t validating_ = 0;
  std::uint64_t last_ = 0;
};

/// Peers that have sent an IDONTWANT or a duplicate.
class GossipSubHolders {
 public:
  /// Further entries are ignored, which the specification allows.
  static constexpr std::size_t kEntriesMax = 4096;

  /// Keeps the entry for this many heartbeats. Returns false if there is no room.
  bool add(const GossipId& id, AgentId peer, std::uint32_t heartbeats) {
    if (holders_.size() == kEntriesMax) return false;
    holders_.emplace(id, Holder{peer, heartbeats});
    return true;
  }
  /// Removes the holders of a message from its receivers, and forgets them.
  void exclude(const GossipId& id, std::vector<AgentId>& receivers) {
    const auto [first, last] = holders_.equal_range(id);
    for (auto holder = first; holder != last; ++holder) std::erase(receivers, holder->second.peer);
    holders_.erase(first, last);
  }
  void on_heartbeat() {
    for (auto& [id, holder] : holders_) holder.heartbeats_left--;
    std::erase_if(holders_, [](const auto& entry) { return entry.second.heartbeats_left == 0; });
  }

 private:
  struct Holder {
    AgentId peer;
    std::uint32_t heartbeats_left;
  };
  std::multimap<GossipId, Holder> holders_;
};

}  // namespace conclave
