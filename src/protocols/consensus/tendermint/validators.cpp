#include "protocols/consensus/tendermint/validators.hpp"

#include <algorithm>
#include <utility>

namespace conclave {

TendermintValidators::TendermintValidators(std::shared_ptr<const MemberPlan> plan) : plan_(std::move(plan)) {
  current_.priorities.resize(plan_->stake(0).members());
  advance_to(1);
}

PlanStage TendermintValidators::stage(std::uint64_t height) const {
  std::size_t applied = changes_.size();
  while (applied > 0 && changes_[applied - 1] + kDelay > height) applied--;
  return static_cast<PlanStage>(2 * applied);
}

std::uint32_t TendermintValidators::proposer(std::uint64_t height, std::uint32_t round) const {
  if (height == current_.height && round == 0) return current_.proposer;

  Turn turn = current_;
  advance(turn, height);
  turn.scale_and_centre(stake(height));
  for (std::uint32_t passed = 0; passed < round; passed++) turn.pass(stake(height));
  return turn.proposer;
}

void TendermintValidators::advance(Turn& turn, std::uint64_t height) const {
  for (; turn.height < height; turn.height++) {
    const Stake& next = stake(turn.height + 1);
    if (stage(turn.height + 1) != stage(turn.height)) turn.change_members(stake(turn.height), next);
    turn.scale_and_centre(next);
    turn.pass(next);
  }
}

/// A newcomer starts at the back, so that leaving and joining again gains no turn.
void TendermintValidators::Turn::change_members(const Stake& before, const Stake& after) {
  Priority total = after.total();  // the total includes the members that leave
  for (std::uint32_t rank = 0; rank < after.members(); rank++)
    if (after.weight(rank) == 0) total += before.weight(rank);
  for (std::uint32_t rank = 0; rank < after.members(); rank++)
    if (before.weight(rank) == 0) priorities[rank] = -(total + total / 8);
  scale_and_centre(after);
}

/// Limits the range of the priorities to twice the total weight, and moves their mean to 0.
void TendermintValidators::Turn::scale_and_centre(const Stake& stake) {
  const auto each_member = [&](const auto& visit) {
    for (std::uint32_t rank = 0; rank < stake.members(); rank++)
      if (stake.weight(rank) > 0) visit(priorities[rank]);
  };

  Priority lowest = priorities[stake.owner_of(0)], highest = lowest, members = 0, sum = 0;
  each_member([&](Priority priority) {
    lowest = std::min(lowest, priority);
    highest = std::max(highest, priority);
    members++;
  });
  if (const Priority limit = 2 * Priority{stake.total()}; highest - lowest > limit)
    each_member([&](Priority& priority) { priority /= (highest - lowest + limit - 1) / limit; });

  each_member([&](Priority priority) { sum += priority; });
  const Priority mean = sum / members - (sum % members < 0 ? 1 : 0);  // rounded down
  each_member([&](Priority& priority) { priority -= mean; });
}

void TendermintValidators::Turn::pass(const Stake& stake) {
  proposer = stake.owner_of(0);
  for (std::uint32_t rank = proposer; rank < stake.members(); rank++) {
    priorities[rank] += stake.weight(rank);
    if (stake.weight(rank) > 0 && priorities[rank] > priorities[proposer]) proposer = rank;
  }
  priorities[proposer] -= stake.total();
}

}  // namespace conclave
