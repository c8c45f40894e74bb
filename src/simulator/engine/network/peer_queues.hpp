// The messages that wait for an agent's link, by receiver: the source of View::queued_bytes() without TCP.
//
// Few protocols ask, so an agent keeps this record only from its first question on. The messages that wait at that
// moment count for every peer.
#pragma once

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <map>
#include <vector>

#include "core/ids.hpp"
#include "core/time.hpp"

namespace conclave {

class PeerQueues {
 public:
  /// `unrecorded` bytes of earlier messages leave by `until`.
  PeerQueues(std::uint64_t unrecorded, Time until) : unrecorded_(unrecorded), unrecorded_until_(until) {}

  /// Adds a copy whose last bit leaves at `left`. Requires that these times ascend for each peer.
  void add(Time now, AgentId peer, std::uint64_t bytes, Time left) {
    std::vector<Copy>& copies = copies_[peer];
    const std::uint64_t begin = copies.empty() ? 0 : copies.back().end;
    const auto waiting = first_waiting(copies, now);
    if (2 * (waiting - copies.cbegin()) > std::ssize(copies)) copies.erase(copies.cbegin(), waiting);
    copies.push_back({left, begin, begin + bytes});
  }

  std::uint64_t bytes(Time now, AgentId peer) const {
    const std::uint64_t unrecorded = now < unrecorded_until_ ? unrecorded_ : 0;
    const auto found = copies_.find(peer);
    if (found == copies_.end()) return unrecorded;
    const std::vector<Copy>& copies = found->second;
    const auto waiting = first_waiting(copies, now);
    return unrecorded + (waiting == copies.end() ? 0 : copies.back().end - waiting->begin);
  }

  /// Call it when the agent's host goes down.
  void clear() { *this = PeerQueues(0, {}); }

 private:
  struct Copy {
    Time left;
    std::uint64_t begin;  ///< the copy's offset among all bytes for this peer
    std::uint64_t end;
  };

  static std::vector<Copy>::const_iterator first_waiting(const std::vector<Copy>& copies, Time now) {
    return std::ranges::upper_bound(copies, now, {}, &Copy::left);
  }

  std::map<AgentId, std::vector<Copy>> copies_;
  std::uint64_t unrecorded_;
  Time unrecorded_until_;
};

}  // namespace conclave
