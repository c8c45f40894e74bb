#include "protocols/consensus/client/reply_quorum.hpp"

#include <algorithm>
#include <utility>

#include "core/assert.hpp"
#include "core/quorum.hpp"

namespace conclave {

namespace {

std::uint64_t replies_needed(const Stake& stake, std::uint32_t f, bool quorum) {
  if (!quorum) return stake.witness(f);
  return stake.weighted() ? stake.quorum() : byzantine_quorum(stake.members(), f);
}

}  // namespace

ReplyQuorum::ReplyQuorum(const Stake& stake, std::shared_ptr<const MemberPlan> plan, Rules rules)
    : stake_(stake),
      plan_(std::move(plan)),
      rules_(rules),
      witnesses_(replies_needed(stake, rules.f, rules.needs_quorum)) {}

ReplyQuorum::Tally ReplyQuorum::add(ReplyVotes& votes, std::uint32_t replica, const Digest& result) const {
  CONCLAVE_ASSERT(replica < stake_.members());
  if (!votes.replied.add(replica, stake_)) return Tally::pending;

  WeightedVotes& equal = votes.by_result[result];
  equal.add(replica, stake_);
  if (suffice(equal)) return Tally::accepted;

  // The replies are split if the largest equal set cannot suffice even with all replicas that have not replied.
  std::uint64_t agreed = 0;
  for (const auto& [each, voters] : votes.by_result) agreed = std::max(agreed, voters.weight());
  return plan_ || agreed + stake_.total() - votes.replied.weight() >= witnesses_ ? Tally::pending : Tally::split;
}

bool ReplyQuorum::suffice(const WeightedVotes& replies) const {
  if (!plan_) return replies.weight() >= witnesses_;
  if (!rules_.needs_quorum) return rules_.trusts_replicas || plan_->has_witness(replies.voters().words());
  for (PlanStage stage = 0; stage <= plan_->last_stage(); stage += 2)
    if (plan_->is_quorum(replies.voters().words(), stage)) return true;
  return false;
}

}  // namespace conclave
