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
  // Most cases have no loss. They add only weight, so they need not be sorted.
  Millionths all = 2 * kOne;
  std::vector<Case> worst{{kOne, kOne}};
  for (const Case& each : cases_) {
    all += each.weight;
    if (each.loss > 0) worst.push_back(each);
  }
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
