#include "core/groups/proposer_priorities.hpp"

#include <algorithm>
#include <numeric>
#include <utility>

namespace conclave {

namespace {

/// After this many turns each member has led in exact proportion to its weight, and all priorities are 0 again.
std::uint64_t period_of_priorities(const std::vector<std::uint64_t>& weights, std::uint64_t total) {
  std::uint64_t divisor = total;
  for (const std::uint64_t weight : weights) divisor = std::gcd(divisor, weight);
  return total / divisor;
}

}  // namespace

ProposerPriorities::ProposerPriorities(std::vector<std::uint64_t> weights)
    : weights_(std::move(weights)),
      total_(std::accumulate(weights_.begin(), weights_.end(), std::uint64_t{0})),
      period_(std::min(period_of_priorities(weights_, total_), kTurnsMax)) {}

std::uint32_t ProposerPriorities::leader(std::uint64_t turn) {
  const std::scoped_lock lock(mutex_);
  while (leaders_.size() <= turn % period_) add_turn();
  return leaders_[turn % period_];
}

void ProposerPriorities::add_turn() {
  priorities_.resize(weights_.size());
  std::uint32_t highest = 0;
  for (std::uint32_t rank = 0; rank < weights_.size(); rank++) {
    priorities_[rank] += weights_[rank];
    if (priorities_[rank] > priorities_[highest]) highest = rank;
  }
  priorities_[highest] -= total_;
  leaders_.push_back(highest);
}

}  // namespace conclave
