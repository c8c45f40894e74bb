#include "run/work_ledger.hpp"

#include <algorithm>
#include <nlohmann/json.hpp>

#include "run/time_series.hpp"

namespace conclave {

void WorkLedger::add(const WorkAccount& account) {
  WorkCount count = account.count(end_);
  if (count.offered == 0) return;
  const auto taken = [&](const Entry& entry) {
    return entry.name == count.kind || (!count.kind.empty() && entry.account->kind().alias == count.kind);
  };
  while (std::ranges::any_of(entries_, taken)) count.kind.insert(0, "user_");
  entries_.push_back({count.kind, &account, count});
}

nlohmann::ordered_json WorkLedger::timing_value() const {
  auto out = nlohmann::ordered_json::object();
  for (const auto& [name, account, count] : entries_) {
    if (account->kind().role == WorkRole::auxiliary) continue;
    const TimeWindow period = account->period(end_);
    out[name] = {{"definition", account->kind().definition},
                 {"from_ns", nanoseconds(period.from)},
                 {"until_ns", nanoseconds(period.until)},
                 {"completed_per_s", rate_per_second(count.completed, period.until - period.from)},
                 {"latency_ns", account->latency(end_).value()},
                 {"wait_ns", account->summary(WorkSpan::wait, end_).value()},
                 {"service_ns", account->summary(WorkSpan::service, end_).value()}};
  }
  return out;
}

nlohmann::ordered_json WorkLedger::series_value(const OverTimeSection& steps) const {
  auto out = nlohmann::ordered_json::object();
  for (const auto& [name, account, count] : entries_) {
    nlohmann::ordered_json series = time_series(*account, Time(steps.after), steps.every, end_);
    out[name] = series;
    if (account->kind().alias.empty()) continue;
    series["same_as"] = name;
    out[account->kind().alias] = std::move(series);
  }
  return out;
}

std::vector<TimeWindow> WorkLedger::open_periods() const {
  std::vector<TimeWindow> units, merged;
  for (const Entry& entry : entries_)
    if (entry.account->kind().role != WorkRole::auxiliary)
      entry.account->each(end_, [&](const WorkUnit& unit) { units.push_back({unit.offered, unit.ended}); });
  std::ranges::sort(units, {}, &TimeWindow::from);
  for (const TimeWindow& open : units) {
    if (!merged.empty() && open.from <= merged.back().until)
      merged.back().until = std::max(merged.back().until, open.until);
    else
      merged.push_back(open);
  }
  return merged;
}

}  // namespace conclave
