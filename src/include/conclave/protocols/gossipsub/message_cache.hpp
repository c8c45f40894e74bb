// The specification's mcache: the messages of the last few heartbeats, which a peer advertises and serves.
#pragma once

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "protocols/gossip/dissemination.hpp"
#include "protocols/gossipsub/limits.hpp"

namespace conclave {

class GossipSubCache {
 public:
  /// Ids in one IHAVE.
  static constexpr std::size_t kAdvertisedMax = 5000;
  /// Answers to one peer's IWANTs for one message.
  static constexpr std::uint32_t kAnswersMax = 3;

  void put(const GossipCopy& copy) { entries_.push_back({id_of(copy), copy, window_}); }
  /// The ids of the last `windows` heartbeats, oldest first. Only the newest kAdvertisedMax if there are more.
  std::vector<GossipId> recent_ids(std::uint32_t windows, GossipSubLimits& limits, Outbox& out) const;
  /// The cached messages among `ids` that `peer` may still get, oldest first. Counts them as answered.
  std::vector<GossipCopy> answer(AgentId peer, std::vector<GossipId> ids, GossipSubLimits& limits, Outbox& out);
  /// Starts a new window, and keeps the last `windows` including that one.
  void shift(std::uint32_t windows);

 private:
  struct Entry {
    GossipId id;  ///< repeated here, so that an IHAVE reads no envelope
    GossipCopy copy;
    std::uint64_t window;
  };

  std::vector<Entry> entries_;  ///< oldest first
  std::uint64_t window_ = 0;
  std::map<std::pair<GossipId, AgentId>, std::uint32_t> answers_;
};

}  // namespace conclave
