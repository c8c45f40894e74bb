#include "protocols/auction/assessment/risk.hpp"

#include <algorithm>
#include <vector>

namespace conclave {

void LossHistory::record(Millionths loss, Millionths memory) {
  for (Case& old : cases_) old.weight = scaled(old.weight, memory, kOne);
  cases_.push_back({loss, kOne});
  if (cases_.size() > kLossesMax) cases_.erase(cases_.begin());
}

void LossHistory::add(const LossHistory& other, Millionths share) {
  cases_.reserve(cases_.size() + other.cases_.size());
  for (const Case& each : other.cases_) cases_.push_back({each.loss, scaled(each.weight, share, kOne)});
}

Millionths LossHistory::conditional_value_at_risk(Millionths alpha) const {
  Millionths all = 2 * kOne;
  bool has_loss = false;
  for (const Case& each : cases_) {
    all += each.weight;
    has_loss = has_loss || each.loss > 0;
  }

  // Most bidders have never caused a loss. Their cases add only weight, so they need not be sorted.
  std::vector<Case> worst;
  if (has_loss) worst.assign(cases_.begin(), cases_.end());
  worst.push_back({0, kOne});
  worst.push_back({kOne, kOne});
  std::sort(worst.begin(), worst.end(), [](const Case& a, const Case& b) { return a.loss > b.loss; });

  const Millionths tail = std::max<Millionths>(1, scaled(all, kOne - alpha, kOne));
  Millionths left = tail, loss = 0;
  for (const Case& each : worst) {
    const Millionths taken = std::min(left, each.weight);
    loss += scaled(taken, each.loss, kOne);
    left -= taken;
  }
  return scaled(loss, kOne, tail);
}

}  // namespace conclave
