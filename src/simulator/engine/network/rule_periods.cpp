#include "simulator/engine/network/rule_periods.hpp"

namespace conclave {

RulePeriods::RulePeriods(std::span<const TimeWindow> in_force) {
  constexpr std::size_t kIndexedRulesMin = 8, kMeanInForceMax = 256, kSparedFactorMin = 4;
  if (in_force.size() < kIndexedRulesMin) return;

  for (const TimeWindow& window : in_force) changes_.insert(changes_.end(), {window.from, window.until});
  std::ranges::sort(changes_);
  changes_.erase(std::unique(changes_.begin(), changes_.end()), changes_.end());

  std::size_t entries = 0;
  for (const TimeWindow& window : in_force)
    entries += period_at(std::max(window.from, window.until)) - period_at(window.from);
  if (entries > changes_.size() * std::min(kMeanInForceMax, in_force.size() / kSparedFactorMin)) {
    changes_.clear();
    return;
  }

  rules_.resize(changes_.size() + 1);
  for (std::uint32_t rule = 0; rule < in_force.size(); rule++) {
    const std::size_t end = period_at(in_force[rule].until);
    for (std::size_t period = period_at(in_force[rule].from); period < end; period++) rules_[period].push_back(rule);
  }
}

const std::vector<std::uint32_t>& RulePeriods::in_periods(std::size_t first, std::size_t last) const {
  thread_local std::vector<std::uint32_t> joined;  // It only saves an allocation for each call.
  joined.clear();
  for (std::size_t period = first; period <= last; period++)
    joined.insert(joined.end(), rules_[period].begin(), rules_[period].end());

  std::ranges::sort(joined);
  joined.erase(std::unique(joined.begin(), joined.end()), joined.end());
  return joined;
}

}  // namespace conclave
