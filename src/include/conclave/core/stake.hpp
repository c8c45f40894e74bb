// The voting weights of a group's members. A group without `stake` gives each member the weight 1, so protocols and
// checkers need only one code path.
//
// Weights are integers, because thresholds must be exact. They are not scaled to a fixed total, such as Sui's 10,000,
// because that would move the thresholds of groups of thousands. Summing the weights of a certificate takes O(n).
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "core/quorum.hpp"
#include "core/roster.hpp"

namespace conclave {

/// The largest total weight of a group, so that three times any sum fits 63 bits.
inline constexpr std::uint64_t kTotalStakeMax = std::uint64_t{1} << 60;

class ProposerPriorities;

/// The weights of one group, whose members are given by their ranks. Copies share the weights.
class Stake {
 public:
  /// Each of `members` has the weight 1.
  explicit Stake(std::uint32_t members) : members_(members), total_(members) {}
  /// Requires a total between 1 and kTotalStakeMax.
  explicit Stake(const std::vector<std::uint64_t>& weights);
  explicit Stake(const Group& group) : Stake(group.stake ? *group.stake : Stake(group.agents.count)) {}

  bool weighted() const { return sums_ != nullptr; }
  std::uint32_t members() const { return members_; }
  std::uint64_t total() const { return total_; }
  std::uint64_t weight(std::uint32_t rank) const { return sums_ ? (*sums_)[rank + 1] - (*sums_)[rank] : 1; }
  /// The weight of a set in the form of VoteSet::words(). Bits beyond the last member count nothing.
  std::uint64_t weight_of(std::span<const std::uint64_t> voters) const;
  std::uint64_t weight_of(const VoteSet& voters) const { return sums_ ? weight_of(voters.words()) : voters.count(); }

  /// The least weight above two thirds of the total. Any two such sets share an honest member.
  std::uint64_t quorum() const { return 2 * total_ / 3 + 1; }
  /// The least weight above one third of the total. Such a set contains an honest member.
  std::uint64_t witness() const { return total_ / 3 + 1; }
  /// The least weight with an honest member, for a protocol with an option `f`, which applies only without weights.
  std::uint64_t witness(std::uint32_t f) const { return sums_ ? witness() : honest_witness(f); }
  /// The largest weight below one third of the total.
  std::uint64_t most_faulty() const { return (total_ - 1) / 3; }

  /// The member that owns this unit of the total weight. Requires unit < total().
  std::uint32_t owner_of(std::uint64_t unit) const;
  /// The leader of a turn. Without weights, members lead in order. With weights, each leads in proportion to its
  /// weight, and its turns are spread evenly.
  std::uint32_t leader(std::uint64_t turn) const;
  /// The leader of a turn by CometBFT's proposer priorities. Without weights, members lead in order.
  std::uint32_t leader_by_priority(std::uint64_t turn) const;

 private:
  /// For each rank, the sum of the weights before it. One more entry has the total.
  std::shared_ptr<const std::vector<std::uint64_t>> sums_;
  std::shared_ptr<ProposerPriorities> priorities_;
  std::uint32_t members_ = 0;
  std::uint64_t total_ = 0;
};

/// Returns a text such as "34 of 100 (34.0%)".
std::string stake_text(std::uint64_t weight, std::uint64_t total);

/// A set of voters and their weight.
class WeightedVotes {
 public:
  /// Adds a voter. Returns false if it is already in the set.
  bool add(std::uint32_t rank, const Stake& stake) {
    if (!voters_.add(rank, stake.members())) return false;
    weight_ += stake.weight(rank);
    return true;
  }
  bool contains(std::uint32_t rank) const { return voters_.contains(rank); }
  std::uint64_t weight() const { return weight_; }
  const VoteSet& voters() const { return voters_; }

 private:
  VoteSet voters_;
  std::uint64_t weight_ = 0;
};

}  // namespace conclave
