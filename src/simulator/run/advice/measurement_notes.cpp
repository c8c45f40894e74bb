#include "simulator/run/advice/measurement_notes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <optional>
#include <utility>

#include "core/units.hpp"
#include "observers/ledgers/served_work.hpp"
#include "simulator/run/causes/fault_list.hpp"
#include "simulator/run/results/work/work_summary.hpp"

namespace conclave {

namespace {

/// A lasting fault of all links does not count, because it belongs to the steady state.
bool has_fault_before(const Scenario& scenario, Time time) {
  for (const LinkFault& fault : scenario.link_faults)
    if (fault.from < time && (fault.until != kNever || fault.when || !fault.directions.empty())) return true;
  return std::ranges::any_of(list_faults(scenario.resolved), [&](const ListedFault& fault) {
    return fault.type != ListedFault::Type::link && fault.window.from < time;
  });
}

/// The start-up lasts until the first completion, and its units are those that were offered before then.
std::optional<Advisory> warm_up_note(const Scenario& scenario, const WorkLedger::Entry& entry, Time end,
                                     double completed_per_s) {
  constexpr std::uint64_t kUnitsLeast = 20;
  constexpr double kMeanFactorLeast = 1.25, kRateShareMost = 0.9;
  if (entry.count.completed < std::max(entry.count.offered, kUnitsLeast) || entry.backlog.saturated == true) return {};

  Time first_end = kNever, last_offer = kStartOfRun;
  entry.account->each(end, [&](const WorkUnit& unit) {
    first_end = std::min(first_end, unit.ended);
    last_offer = std::max(last_offer, unit.offered);
  });
  if (has_fault_before(scenario, first_end)) return {};  // the delay can be its effect

  double total_ns = 0, later_ns = 0, later = 0;
  Duration later_worst{};
  entry.account->each(end, [&](const WorkUnit& unit) {
    const auto latency_ns = static_cast<double>((unit.ended - unit.offered).count());
    total_ns += latency_ns;
    if (unit.offered < first_end) return;
    later_ns += latency_ns;
    later++;
    later_worst = std::max(later_worst, unit.ended - unit.offered);
  });

  const auto units = static_cast<double>(entry.count.completed);
  const TimeWindow period = entry.account->offer_period(end);
  if (2 * later < units || period.until <= period.from) return {};  // a burst has no steady state
  const double offered_per_s = units / std::chrono::duration<double>(period.until - period.from).count();

  std::string effect;
  // If a later unit takes as long as the start-up, the first ones were only unlucky.
  if (first_end - period.from > later_worst && total_ns / units > kMeanFactorLeast * later_ns / later)
    effect = fmt::format("raises the mean latency from {} to {}",
                         rounded(Duration(static_cast<std::int64_t>(later_ns / later))),
                         rounded(Duration(static_cast<std::int64_t>(total_ns / units))));
  else if (later < kRateShareMost * units && completed_per_s < kRateShareMost * offered_per_s)
    effect = "lowers the throughput";
  else
    return {};

  const Duration step =
      last_offer - first_end > std::chrono::seconds(1) ? std::chrono::milliseconds(100) : std::chrono::milliseconds(1);
  const Duration after = ((first_end - kStartOfRun) / step + 1) * step;
  return Advisory("warm_up",
                  fmt::format("no {} completed before {}, which {}; `over_time: {{ every: 1s, after: {} }}` leaves "
                              "this warm-up out of `performance`",
                              kind_in_words(entry.name), rounded(first_end - kStartOfRun), effect, text(after)),
                  {{"work", entry.name}, {"after_ns", after}});
}

/// A deadline or an admission limit improves the latency by dropping work, which is no failure of the run.
std::optional<Advisory> dropped_work_note(const WorkCount& work) {
  const std::uint64_t dropped = work.expired + work.refused;
  if (dropped == 0) return {};
  return Advisory("dropped_work",
                  fmt::format("{} of {} expired or {}", dropped, counted_work(work.offered, work.kind),
                              work.offered == 1 ? "was refused, so the latency omits it"
                                                : "were refused, so the latency omits them"),
                  {{"work", work.kind}, {"dropped", dropped}, {"offered", work.offered}});
}

}  // namespace

std::vector<Advisory> measurement_notes(const RunEvidence& evidence) {
  const auto& [run, verdicts, measurements, ledger] = evidence;
  std::vector<Advisory> notes;
  if (run.result.end.interrupted) return notes;

  for (const WorkCount& work : measurements.work)
    if (auto note = dropped_work_note(work)) notes.push_back(std::move(*note));

  const auto rate = measurements.performance.find("completed_per_s");
  if (run.scenario.over_time || rate == measurements.performance.end() || !rate->is_number()) return notes;
  for (const WorkLedger::Entry& entry : ledger.entries())
    if (entry.name == measurements.performance.value("kind", ""))
      if (auto note = warm_up_note(run.scenario, entry, ledger.end(), rate->get<double>()))
        notes.push_back(std::move(*note));
  return notes;
}

}  // namespace conclave
