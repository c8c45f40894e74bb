#include "observers/outcomes/consensus/slot_attempts.hpp"

#include <algorithm>

#include "core/assert.hpp"

namespace conclave {

void SlotAttempts::propose(AgentId leader, Time at, const Proposed& proposed) {
  attempts_.push_back({proposed.view, proposed.digest, leader, at});
}

void SlotAttempts::vote(const Voted& voted, std::uint32_t rank, std::uint32_t replicas) {
  if (decision_ || attempts_.empty()) return;
  Attempt& first = attempts_.front();
  if (voted.view == first.view && voted.digest == first.digest) first.votes[voted.phase].add(rank, replicas);
}

void SlotAttempts::decide(const Decided& decided) {
  CONCLAVE_ASSERT(!decision_);
  decision_ = {decided.view, decided.digest};
  if (!attempts_.empty()) attempts_.front().votes.clear();
}

const SlotAttempts::Attempt* SlotAttempts::shown() const {
  if (attempts_.empty()) return nullptr;
  if (!decision_) return &attempts_.front();

  // No event reports the second value of an equivocating leader, so the view alone can identify the proposer.
  const auto likeness = [this](const Attempt& attempt) {
    return std::pair(attempt.digest == decision_->digest, attempt.view == decision_->view);
  };
  return &*std::ranges::max_element(attempts_, {}, likeness);
}

std::optional<std::uint64_t> SlotAttempts::view() const {
  if (decision_) return decision_->view;
  return attempts_.empty() ? std::nullopt : std::optional(attempts_.front().view);
}

}  // namespace conclave
