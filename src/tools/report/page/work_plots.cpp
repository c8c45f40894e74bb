#include "tools/report/page/work_plots.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "simulator/run/results/work/time_series.hpp"
#include "simulator/run/results/work/work_table.hpp"
#include "simulator/trace/results/run_folder.hpp"
#include "tools/report/page/plot_steps.hpp"

namespace conclave {

namespace {

/// With more completed units, the latency plot shows the mean and the maximum of each step.
constexpr std::uint64_t kLatencyDotsMax = 20'000;
/// Steps with fewer units would show mostly noise.
constexpr std::uint64_t kUnitsPerPlotStep = 6, kPlotStepsMin = 8, kPlotStepsMax = 60;

nlohmann::ordered_json records_by_step(const CausalTrace& trace, const std::vector<Time>& borders) {
  std::vector<std::vector<std::uint64_t>> counts(trace.names().size());
  for (const CausalTraceRow& row : trace.rows()) {
    const Time at{Duration(row.time_ns)};
    if (row.kind != EventKind::emitted || borders.size() < 2 || at < borders.front() || at > borders.back()) continue;
    std::vector<std::uint64_t>& of_name = counts[row.subject];
    of_name.resize(borders.size() - 1);
    of_name[step_containing(borders, at - Duration(1))]++;
  }

  std::map<std::string, std::vector<std::uint64_t>> by_name;
  for (std::size_t i = 0; i < counts.size(); i++)
    if (!counts[i].empty()) by_name.emplace(trace.names()[i], std::move(counts[i]));
  return by_name;
}

/// The longest time in which no unit is offered or completed, from the first completion on, if there is one.
Duration longest_standstill(const std::vector<WorkUnit>& units, Time until) {
  std::vector<Time> times{until};
  Time first_completion = kNever;
  for (const WorkUnit& unit : units) {
    times.push_back(unit.offered);
    if (unit.state != WorkState::completed) continue;
    times.push_back(unit.ended);
    first_completion = std::min(first_completion, unit.ended);
  }

  std::ranges::sort(times);
  Duration longest{};
  for (std::size_t i = 1; i < times.size(); i++)
    if (first_completion == kNever || times[i - 1] >= first_completion)
      longest = std::max(longest, times[i] - times[i - 1]);
  return longest;
}

/// A run can wait for stuck work much longer than it has served. That wait gets further steps, because a few long ones
/// would blur the moments at which the service stopped and resumed.
std::int64_t wanted_plot_steps(const std::vector<WorkUnit>& units, Time until) {
  constexpr std::int64_t kStepsWithWaitMax = 480;
  const auto steps = static_cast<std::int64_t>(
      std::clamp<std::uint64_t>(units.size() / kUnitsPerPlotStep, kPlotStepsMin, kPlotStepsMax));
  const Duration whole = until - std::ranges::min_element(units, {}, &WorkUnit::offered)->offered;
  const Duration active = whole - longest_standstill(units, until);
  if (active <= Duration::zero()) return steps;
  return steps * std::clamp<std::int64_t>(whole / active, 1, kStepsWithWaitMax / steps);
}

/// The ranks, from 1, at which the distribution of `count` latencies is drawn. Among many units they are evenly spaced,
/// and their distance then halves towards the slowest unit, so that the tail keeps its shape.
std::vector<std::size_t> distribution_ranks(std::size_t count) {
  constexpr std::size_t kEvenRanks = 400;
  const std::size_t stride = count / kEvenRanks + 1;
  std::vector<std::size_t> ranks;
  for (std::size_t rank = 1; rank <= count; rank += std::clamp<std::size_t>((count - rank) / 2, 1, stride))
    ranks.push_back(rank);
  return ranks;
}

/// Adds the members `distribution` and `ranks`.
void add_distribution(const std::vector<WorkUnit>& units, nlohmann::ordered_json& plots) {
  std::vector<Duration> latencies;
  for (const WorkUnit& unit : units)
    if (unit.state == WorkState::completed) latencies.push_back(unit.ended - unit.offered);
  std::ranges::sort(latencies);

  const std::vector<std::size_t> ranks = distribution_ranks(latencies.size());
  nlohmann::ordered_json steps = nlohmann::ordered_json::array();
  std::size_t covered = 0;
  for (const std::size_t rank : ranks) {
    if (rank <= covered) continue;
    const Duration latency = latencies[rank - 1];
    covered = static_cast<std::size_t>(std::ranges::upper_bound(latencies, latency) - latencies.begin());
    steps.push_back({latency.count(), covered});
  }

  plots["distribution"] = std::move(steps);
  plots["ranks"] = ranks.size() < latencies.size() ? nlohmann::ordered_json(ranks.size()) : nlohmann::ordered_json();
}

/// The units are final, so no fault timeline changes them.
nlohmann::ordered_json plots_of(const std::vector<WorkUnit>& units, Time end, const CausalTrace* trace) {
  const Roster nobody;
  const FaultTimeline no_faults(nobody);
  const WorkAccount account({}, no_faults, [&](Time, const WorkAccount::Visit& visit) {
    for (WorkUnit unit : units) {
      // Borders lie on offers, and an end on a border counts for the earlier step. No unit must fail before its offer.
      if (unit.state == WorkState::failed && unit.ended == unit.offered && unit.ended < end) unit.ended += Duration(1);
      visit(unit);
    }
  });

  const WorkCount count = account.count(end);
  const Time until = account.active_until(end);
  std::vector<Time> offers(units.size());
  std::ranges::transform(units, offers.begin(), &WorkUnit::offered);
  const std::vector<Time> borders = plot_step_borders(std::move(offers), until, wanted_plot_steps(units, until));
  nlohmann::ordered_json steps = work_steps(account, borders, end), latencies;
  if (count.completed <= kLatencyDotsMax) {
    latencies = nlohmann::ordered_json::array();
    for (const WorkUnit& unit : units)
      if (unit.state == WorkState::completed)
        latencies.push_back({nanoseconds(unit.ended), (unit.ended - unit.offered).count()});
  }

  auto records = trace ? records_by_step(*trace, borders) : nlohmann::ordered_json::object();
  nlohmann::ordered_json plots{
      {"steps", std::move(steps)}, {"latencies", std::move(latencies)}, {"records", std::move(records)}};
  add_distribution(units, plots);
  return plots;
}

}  // namespace

nlohmann::ordered_json work_plots(const std::filesystem::path& folder, const nlohmann::ordered_json& verdict,
                                  const CausalTrace* trace) {
  const std::filesystem::path file = folder / kWorkTableFile;
  if (std::error_code none; !verdict.contains("work_timing") || !std::filesystem::exists(file, none)) return {};

  const nlohmann::ordered_json& timing = verdict.at("work_timing");
  std::vector<std::string> kinds;
  for (const auto& [kind, figures] : timing.items()) kinds.push_back(kind);
  auto units = read_work_table(file, kinds);

  auto out = nlohmann::ordered_json::object();
  for (const std::string& kind : kinds) {
    const auto completed = std::ranges::count(units[kind], WorkState::completed, &WorkUnit::state);
    const auto& timed = timing.at(kind).at("latency_ns").at("count");
    // The run has completed these units, but reports their latencies as unknown.
    if (timed == 0 && completed > 0 && verdict.at("work").at(kind).at("completed") == completed) continue;
    if (timed != completed)
      throw UserError(fmt::format("{}: damaged: it has {} completed units of `{}`, and the run had {}", file.native(),
                                  completed, kind, timed.get<std::uint64_t>()));

    const auto& figures = timing.at(kind);
    const auto& until_ns = figures.at(figures.contains("active_until_ns") ? "active_until_ns" : "until_ns");
    if (!units[kind].empty()) out[kind] = plots_of(units[kind], Time(Duration(until_ns.get<std::int64_t>())), trace);
  }
  return out;
}

}  // namespace conclave
