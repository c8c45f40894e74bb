// Records which agents have heard this one. Hearing a majority does not show that, because a link can fail in one
// direction.
//
// A neighbour's table says how recent its news of this agent is. To reach the others, each agent circulates a receipt.
// That is a stamp of its own, to which all agents that relay it add their ranks.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "words/auction/messages.hpp"

namespace conclave {

class BundleWitnesses {
 public:
  BundleWitnesses(std::uint32_t agents, std::uint32_t self)
      : self_(self),
        receipts_(agents, {Time(), std::vector<std::uint64_t>((agents + kBits - 1) / kBits)}),
        heard_by_(agents) {
    heard_by_[self_] = kNever;
  }

  const std::vector<BundleReceipt>& receipts() const { return receipts_; }

  /// Replaces this agent's receipt. Requires ascending stamps above 0.
  void request(Time stamp) {
    receipts_[self_].stamp = stamp;
    std::ranges::fill(receipts_[self_].witnesses, 0);
  }
  bool is_request_confirmed() const { return majority_stamp() >= receipts_[self_].stamp; }

  /// Returns the latest stamp of this agent that a majority has heard, including the agent itself.
  Time majority_stamp() const {
    std::vector<Time> stamps = heard_by_;
    const auto middle = stamps.begin() + std::ssize(stamps) / 2;
    std::ranges::nth_element(stamps, middle, std::greater());
    return *middle;
  }

  /// The agent of that rank has this one's news up to `stamp`.
  void note(std::uint32_t rank, Time stamp) { heard_by_[rank] = std::max(heard_by_[rank], stamp); }

  /// Call only for the receipts of a table that this agent takes in. Malformed ones are ignored.
  void merge(const std::optional<std::vector<BundleReceipt>>& theirs) {
    if (!theirs || theirs->size() != receipts_.size()) return;

    for (std::size_t rank = 0; rank < receipts_.size(); rank++) {
      BundleReceipt& known = receipts_[rank];
      const BundleReceipt& other = (*theirs)[rank];
      if (other.stamp < known.stamp || other.witnesses.size() != known.witnesses.size()) continue;
      if (other.stamp > known.stamp) known = other;
      std::ranges::transform(known.witnesses, other.witnesses, known.witnesses.begin(), std::bit_or());
      known.witnesses[self_ / kBits] |= std::uint64_t{1} << self_ % kBits;
    }

    const BundleReceipt& own = receipts_[self_];
    for (std::uint32_t rank = 0; rank < heard_by_.size(); rank++)
      if (own.witnesses[rank / kBits] >> rank % kBits & 1) note(rank, own.stamp);
  }

 private:
  static constexpr std::uint32_t kBits = 64;

  std::uint32_t self_;
  /// The latest known receipt of each agent, by the agent's rank.
  std::vector<BundleReceipt> receipts_;
  /// For each rank, the latest stamp of this agent that the agent of that rank is known to have heard.
  std::vector<Time> heard_by_;
};

}  // namespace conclave
