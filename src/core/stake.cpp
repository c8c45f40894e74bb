#include "core/stake.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <numeric>

#include "core/groups/proposer_priorities.hpp"

namespace conclave {

Stake::Stake(const std::vector<std::uint64_t>& weights)
    : priorities_(std::make_shared<ProposerPriorities>(weights)), members_(static_cast<std::uint32_t>(weights.size())) {
  std::vector<std::uint64_t> sums(weights.size() + 1);
  std::partial_sum(weights.begin(), weights.end(), sums.begin() + 1);
  total_ = sums.back();
  sums_ = std::make_shared<const std::vector<std::uint64_t>>(std::move(sums));
}

std::uint64_t Stake::weight_of(std::span<const std::uint64_t> voters) const {
  std::uint64_t sum = 0;
  for (std::size_t word = 0; word < voters.size(); word++) {
    if (!sums_ && (word + 1) * 64 <= members_) {
      sum += static_cast<std::uint64_t>(std::popcount(voters[word]));
      continue;
    }
    for (std::uint64_t bits = voters[word]; bits != 0; bits &= bits - 1) {
      const std::size_t rank = word * 64 + static_cast<std::size_t>(std::countr_zero(bits));
      if (rank < members_) sum += weight(static_cast<std::uint32_t>(rank));
    }
  }
  return sum;
}

std::uint32_t Stake::owner_of(std::uint64_t unit) const {
  if (!sums_) return static_cast<std::uint32_t>(unit);
  return static_cast<std::uint32_t>(std::upper_bound(sums_->begin(), sums_->end(), unit) - sums_->begin() - 1);
}

std::uint32_t Stake::leader(std::uint64_t turn) const {
  if (!sums_) return static_cast<std::uint32_t>(turn % members_);

  // The multiples of the golden ratio, modulo 1, cover the unit interval evenly. They give the leader of any turn at
  // once, even of one that a Byzantine replica invents. Random leaders would give a faulty member runs of turns of any
  // length, during which timeouts double.
  //
  // The weights lie side by side in the order of the ranks, and turn k, counted from 0, goes to the member at the
  // position total * frac(k * 0.6180339887...). Turn k is reign k of HotStuff and view k + 1 of Simplex, and slot i of
  // Mysticeti's round r is turn r + i.
  constexpr std::uint64_t kGoldenFraction = 0x9e3779b97f4a7c15;
  const std::uint64_t position = turn * kGoldenFraction;
  return owner_of(static_cast<std::uint64_t>((static_cast<__uint128_t>(position) * total_) >> 64));
}

std::uint32_t Stake::leader_by_priority(std::uint64_t turn) const {
  return priorities_ ? priorities_->leader(turn) : static_cast<std::uint32_t>(turn % members_);
}

std::string stake_text(std::uint64_t weight, std::uint64_t total) {
  return fmt::format("{} of {} ({:.1f}%)", weight, total,
                     100 * static_cast<double>(weight) / static_cast<double>(total));
}

}  // namespace conclave
