// Changes of the validators, in a group with a plan of members.
//
//   height H       its value names the next stage of the plan
//   height H + 1   still has the old validators; its value names the same stage, so it needs no request either
//   height H + 2   has the new validators, and may decide the next change
//
// Any stage of the plan is valid in a value, because validity must depend neither on a clock nor on heights that the
// replica has yet to decide. Only the next stage has an effect, so a Byzantine proposer can at most make a change
// early.
//
// Replicas without weight receive all messages and apply all rules, but send no votes. So a newcomer is up to date.

#include "words/consensus/reconfiguration.hpp"

#include <algorithm>

#include "core/clock.hpp"
#include "protocols/consensus/tendermint/replica.hpp"

namespace conclave {

/// Notes the changes that are due, and sets a timer for the next one. The plan stands for an operator, whose
/// commands come in true time.
void Tendermint::await_change(const View& view, Outbox& out) {
  for (; validators_ && due_stage_ < validators_->plan().last_stage(); due_stage_ += 2)
    if (const Time at = validators_->plan().due(due_stage_ + 2); at > true_time(view))
      return out.set_timer({kChange}, at - true_time(view));
}

/// The next stage, if it is due, or decided and not yet in force.
std::optional<PlanStage> Tendermint::wanted_stage() const {
  if (!validators_ || std::max(due_stage_, validators_->decided_stage()) <= stage_) return std::nullopt;
  return stage_ + 2;
}

bool Tendermint::is_planned(const TendermintValue& value) const {
  return !value.stage || (validators_ && *value.stage <= validators_->plan().last_stage());
}

void Tendermint::decide_change(const TendermintValue& value, Outbox& out) {
  if (value.stage != stage_ + 2 || !is_planned(value) || validators_->decided_stage() > stage_) return;
  out.emit(ChangeDecided{.stage = stage_ + 2, .sequence = height_});
  add_change(height_);
}

void Tendermint::restore_changes(const StateSnapshot& snapshot) {
  if (!validators_ || !snapshot.changes) return;
  const std::size_t count = std::min<std::size_t>(snapshot.changes->size(), validators_->plan().changes());
  for (std::size_t i = validators_->changes().size(); i < count; i++) add_change((*snapshot.changes)[i]);
}

/// Records a change decided at this height. The old validators have judged the kept messages of the heights that it
/// affects, so these are dropped, and gossip fetches them again.
void Tendermint::add_change(std::uint64_t height) {
  validators_->add_change(height);
  later_.erase(later_.lower_bound(height + TendermintValidators::kDelay), later_.end());
}

/// Takes the weights and the proposers of the current height. Requires a plan.
void Tendermint::apply_validators(Outbox& out) {
  validators_->advance_to(height_);
  if (stage_ == validators_->stage(height_)) return;

  stage_ = validators_->stage(height_);
  stake_ = validators_->stake(height_);
  quorum_ = stake_.quorum();
  witness_ = stake_.witness();
  out.emit(StageConfigured{.stage = stage_, .sequence = validators_->changes()[stage_ / 2 - 1]});
}

}  // namespace conclave
