// The payloads that a polling peer has requested and does not request again yet. Times are numbers of rounds.
//
// A request is open for one round at first, so a peer that advertises without serving costs no more than that. On a
// busy link the payload can take longer, and each repeated request then adds a copy to the queues. A duplicate is the
// evidence of this, so it doubles the wait. Loss causes no duplicates, and leaves the wait short.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>

#include "words/gossip/messages.hpp"

namespace conclave {

class OpenRequests {
 public:
  explicit OpenRequests(std::int64_t wait_max) : wait_max_(std::max<std::int64_t>(wait_max, 1)) {}

  /// Closes the requests that have waited long enough. Must be called before open(), with the current round.
  void advance(std::int64_t round) {
    if (round == round_) return;
    round_ = round;
    std::erase_if(closes_in_, [round](const auto& request) { return request.second <= round; });

    if (wait_ == 1 || round - changed_in_ < kQuietRounds) return;
    wait_--;
    changed_in_ = round;
  }

  /// Returns false if the request is open already. The request leaves the peer's own link after `backlog` whole rounds.
  bool open(const GossipId& id, std::int64_t backlog) {
    return closes_in_.emplace(id, round_ + backlog + wait_).second;
  }

  /// Doubles the wait, at most once in each round.
  void on_duplicate(std::int64_t round) {
    if (round == duplicate_in_) return;
    wait_ = std::min(2 * wait_, wait_max_);
    changed_in_ = duplicate_in_ = round;
  }

 private:
  /// The wait shrinks by one round after this many without a duplicate.
  static constexpr std::int64_t kQuietRounds = 32;

  const std::int64_t wait_max_;
  std::map<GossipId, std::int64_t> closes_in_;
  std::int64_t round_ = 0;
  std::int64_t wait_ = 1;
  std::int64_t changed_in_ = 0;
  std::int64_t duplicate_in_ = -1;
};

}  // namespace conclave
