#include "simulator/run/results/work/performance.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <map>
#include <nlohmann/json.hpp>

#include "core/diagnostics.hpp"
#include "core/groups/host_price.hpp"
#include "simulator/run/results/phases/finished_run.hpp"
#include "simulator/scenario/expectations/known_results.hpp"
#include "simulator/trace/counters/usage_history.hpp"

namespace conclave {

namespace {

/// Returns the entry of the work to measure; null if there is none, or several.
const WorkLedger::Entry* measured_entry(const WorkLedger& ledger, const FinishedRun& run, Advisories& advisories) {
  std::vector<std::string> present, kinds = measured_kinds(run.scenario);
  for (const WorkLedger::Entry& entry : ledger.entries())
    if (entry.account->kind().role != WorkRole::auxiliary) present.push_back(entry.name);
  if (kinds.empty()) {
    kinds = present;
    for (const WorkLedger::Entry& entry : ledger.entries())
      if (entry.scope == WorkLedger::Scope::undeclared && kinds.size() > 1) std::erase(kinds, entry.name);
  }
  if (kinds.size() != 1) return nullptr;

  const std::string& kind = kinds.front();
  if (std::ranges::count(present, kind) > 0)
    return &*std::ranges::find(ledger.entries(), kind, &WorkLedger::Entry::name);
  if (run.scenario.resolved.find("measure"))
    advisories.warnings.push_back({"unmeasured_work",
                                   fmt::format("`measure`: the run has no work of the kind `{}`{}{}", kind,
                                               present.empty() ? "" : "; ", suggestion(kind, present)),
                                   {{"work", kind}}});
  return nullptr;
}

template <class Amount>
nlohmann::ordered_json per_unit(Amount amount, std::uint64_t units) {
  if (units == 0) return nullptr;
  return static_cast<double>(amount) / static_cast<double>(units);
}

/// Each power of two has 32 buckets, so the end of a bucket is at most 3.2% above its latencies.
nlohmann::ordered_json latency_histogram(const WorkAccount& account, Time end, Time after) {
  constexpr int kSignificantBits = 6;
  std::map<std::uint64_t, std::uint64_t> counts;
  account.each(end, [&](const WorkUnit& unit) {
    if (unit.state != WorkState::completed || unit.offered < after) return;
    const auto latency_ns = static_cast<std::uint64_t>((unit.ended - unit.offered).count());
    const int dropped = std::max(static_cast<int>(std::bit_width(latency_ns)) - kSignificantBits, 0);
    counts[latency_ns | ((std::uint64_t{1} << dropped) - 1)] += unit.count;
  });

  auto buckets = nlohmann::ordered_json::array();
  for (const auto& [up_to_ns, count] : counts) buckets.push_back({{"up_to_ns", up_to_ns}, {"count", count}});
  return buckets;
}

}  // namespace

PerformanceMeter::PerformanceMeter(const Scenario& scenario, const ResultDetail& detail,
                                   std::vector<Observer*>& observers) {
  if (scenario.resolved.find("measure") || detail.asks_for("messages_per_unit") || detail.asks_for("bytes_per_unit"))
    observers.push_back(&sends_.emplace());

  for (const Value& group : scenario.resolved.find("agents")->items)
    if (const Value* price = group.find(kHostPriceKey); price && price->is_scalar()) paid_ = 0;
}

void PerformanceMeter::add_cost(std::string_view name, const Outcome& outcome, const RunEnd& end) {
  if (paid_) {
    const nlohmann::ordered_json value = outcome.value(end);
    if (const auto paid = value.find("paid"); paid != value.end() && paid->is_number()) *paid_ += paid->get<double>();
  }

  for (const OutcomeKeys& keys : declared_outcomes()) {
    if (keys.outcome != name || keys.cost.empty()) continue;
    const nlohmann::ordered_json value = outcome.value(end);
    if (const auto cost = value.find(std::string(keys.cost)); cost != value.end() && cost->is_number())
      cost_ = cost_.value_or(0) + cost->get<double>();
  }
}

nlohmann::ordered_json PerformanceMeter::conclude(const WorkLedger& ledger, const FinishedRun& run,
                                                  const nlohmann::ordered_json& work_timing,
                                                  const nlohmann::ordered_json& over_time,
                                                  Advisories& advisories) const {
  using Figure = nlohmann::ordered_json;
  const WorkLedger::Entry* entry = measured_entry(ledger, run, advisories);
  if (!entry) return nullptr;

  const WorkAccount& account = *entry->account;
  const Time end = ledger.end(), after = run.scenario.over_time ? Time(run.scenario.over_time->after) : kStartOfRun;
  const bool warm_up = after > kStartOfRun;
  std::uint64_t offered = entry->count.offered, completed = entry->count.completed, failed = entry->count.failed;
  if (warm_up)
    account.each(end, [&](const WorkUnit& unit) {
      if (unit.offered >= after) return;
      offered -= unit.count;
      if (unit.state == WorkState::completed) completed -= unit.count;
      if (unit.state == WorkState::failed) failed -= unit.count;
    });

  std::uint64_t owed = entry->count.excused > 0 ? 0 : offered;
  if (entry->count.excused > 0)
    account.owed().each(end, [&](const WorkUnit& unit) { owed += unit.offered >= after ? unit.count : 0; });

  const Figure& timing = (warm_up ? over_time : work_timing).at(entry->name);
  Figure performance = {{"kind", entry->name},
                        {"offered", offered},
                        {"completed", completed},
                        {"failed", failed},
                        {"not_counted", (warm_up ? account.left_out(end, after) : entry->left_out).not_counted()},
                        {"completed_share", per_unit(completed, owed)},
                        {"completed_per_s", timing.at(warm_up ? "done_per_s" : "completed_per_s")},
                        {"latency_ns", timing.at("latency_ns")},
                        {"longest_gap_ns", timing.at("longest_gap_ns")},
                        {"saturated", work_timing.at(entry->name).at("saturated")},
                        {"cost_per_unit", cost_ ? per_unit(*cost_, entry->count.completed) : Figure()}};
  if (paid_) performance["paid_per_unit"] = per_unit(*paid_, entry->count.completed);
  if (run.detail.asks_for("latency_histogram"))
    performance["latency_histogram"] = latency_histogram(account, end, after);
  if (const auto& energy = run.result.metrics.energy; !energy.empty())
    performance["joules_per_unit"] = per_unit(total_joules(energy), entry->count.completed);

  if (!sends_) return performance;
  TimeWindow active = account.period(end, after);  // a unit that never completes must not extend it to `stop_at`
  account.each(end, [&](const WorkUnit& unit) {
    if (unit.state == WorkState::completed) active.until = std::max(active.until, unit.ended);
  });
  const SendLog::Totals sent = sends_->within(active);
  const std::uint64_t units = account.completed_in(active, end);
  performance["messages_per_unit"] = per_unit(sent.messages, units);
  performance["bytes_per_unit"] = per_unit(sent.bytes, units);
  return performance;
}

}  // namespace conclave
