#include "tools/cli/run/run_seeds.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <nlohmann/json.hpp>

#include "core/results/result_units.hpp"
#include "core/text/json.hpp"
#include "core/units.hpp"
#include "simulator/process/interrupt.hpp"
#include "simulator/run/trials/seed_range.hpp"
#include "tools/cli/commands.hpp"
#include "tools/cli/progress.hpp"
#include "tools/cli/style.hpp"
#include "tools/sweep/statistics/comparison.hpp"
#include "tools/sweep/statistics/stop_rule.hpp"

namespace conclave {

namespace {

using Json = nlohmann::ordered_json;

constexpr double kConfidence = 0.95;
/// The text names at most this many failed seeds.
constexpr std::size_t kFailedSeedsShown = 10;

/// Formats a value. A time gets the unit that suits it.
std::string number_text(const std::string& path, double value) {
  return unit_of_path(path) == "ns" ? rounded(Duration(std::llround(value))) : rounded_number(value, 5);
}

/// A run without a result is listed as if it had failed a check named `crash`.
std::vector<CheckVerdict> listed_failures(const RunVerdict& verdict) {
  return verdict.has_result() ? verdict.failures() : std::vector{CheckVerdict{"crash", verdict.reason}};
}

void fail_on_missed_expectations(RunVerdict& verdict, RequiredExpectations required) {
  const std::string missed = missed_text(verdict.expectations, required);
  if (verdict.status != RunStatus::passed || missed.empty()) return;

  verdict.status = RunStatus::failed;
  verdict.checks.push_back({std::string(kExpectCheck), missed, CheckState::violated, "violation"});
}

MetricSamples seed_samples(const std::string& path, const std::vector<double>& values) {
  MetricSamples samples;
  samples.name = samples.label = path;
  samples.unit = unit_of_path(path);
  samples.share = path.ends_with("_share");
  for (std::size_t i = 0; i < values.size(); i++) samples.add(0, i, values[i]);
  return samples;
}

/// The samples of the main figures that are percentiles, by their paths.
std::map<std::string, MetricSamples> pooled_seed_samples(const SeedResults& results) {
  std::map<std::string, MetricSamples> pooled;
  for (const auto& [seed, run] : results.runs) {
    const std::map<std::string, PercentileSample> samples = percentile_samples(run.histograms);
    for (const auto& [path, number] : run.numbers)
      if (const auto sample = samples.find(path); sample != samples.end())
        pooled.try_emplace(path, seed_samples(path, {})).first->second.add(0, seed, number, sample->second);
  }
  return pooled;
}

Json pooled_seeds_json(const PointEstimate& estimate) {
  return {{"estimate", estimate.values > 0 ? Json(estimate.mean) : Json()},
          {"low", estimate.interval ? Json(estimate.interval->low) : Json()},
          {"high", estimate.interval ? Json(estimate.interval->high) : Json()},
          {"units", estimate.units},
          {"reason", estimate.absence.empty() ? Json() : Json(estimate.absence)}};
}

class SeedsPrinter {
 public:
  SeedsPrinter(const SeedsCommand& command, const SeedResults& results)
      : command_(command), results_(results), numbers_(results.numbers()), pooled_(pooled_seed_samples(results)) {
    for (const auto& [seed, run] : results.runs) {
      tally_.add(run.verdict, {.seed = seed});
      caveats_.add(run.verdict);
    }
    tally_.statuses.add(RunStatus::interrupted, command.count - tally_.runs);
  }

  bool all_passed() const { return tally_.statuses.of(RunStatus::passed) == command_.count; }

  Json value() const {
    Json failures = Json::array(), results = Json::object();
    for (const auto& [seed, run] : results_.runs)
      if (run.verdict.status != RunStatus::passed)
        failures.push_back({{"seed", seed},
                            {"status", name_of(run.verdict.status)},
                            {"checks", checks_json(listed_failures(run.verdict))},
                            {"repeat", command_.scenario.failing_command(seed, run.verdict)}});

    for (const auto& [path, values] : numbers_) {
      if (values.size() < 2) continue;
      const MeanEstimate estimate = estimate_mean(values, kConfidence);
      const auto [least, most] = std::minmax_element(values.begin(), values.end());
      const auto [low, high] = seed_samples(path, values).at(0).interval.value_or(ConfidenceInterval());
      results[path] = {{"mean", estimate.mean},
                       {"half_width", estimate.half_width},
                       {"low", low},
                       {"high", high},
                       {"least", *least},
                       {"most", *most},
                       {"runs", values.size()}};
      if (pooled_.contains(path)) results[path]["pooled"] = pooled_seeds_json(pooled_.at(path).at(0));
    }

    Json all{{"scenario", command_.scenario.file},
             {"first_seed", command_.first},
             {"runs", tally_.runs},
             {"passed", tally_.statuses.of(RunStatus::passed)},
             {"failed", std::move(failures)},
             {"without_result", tally_.statuses.without_result()},
             {"interrupted", is_interrupted()},
             {"all_equal", results_.all_equal()},
             {"confidence", kConfidence},
             {"numbers", std::move(results)}};
    add_counts_json(tally_, command_.scenario, all);
    return all;
  }

  std::string text() const {
    if (command_.quiet) return failure_lines() + last_line();

    std::string out = fmt::format("{}, seeds {} to {}\n\n", style_.bold(command_.scenario.file), command_.first,
                                  command_.first + command_.count - 1);
    out += failure_lines();
    out += command_.verbose ? full_table() : point_table(short_rows(), caveats_, !is_interrupted());

    if (const std::string counts = counts_text(tally_, "  "); !counts.empty()) out += "\n" + counts;
    if (results_.all_equal())
      out +=
          fmt::format("\n  {} every seed gave the same numbers: nothing in this scenario is random\n", style_.red("!"));

    return out + "\n" + last_line();
  }

 private:
  bool is_interrupted() const { return tally_.runs < command_.count; }

  std::string last_line() const {
    std::string out =
        fmt::format("{}   {} of {} runs passed",
                    all_passed() ? style_.green("PASS") : style_.red(is_interrupted() ? "INTERRUPTED" : "FAIL"),
                    tally_.statuses.of(RunStatus::passed), command_.count);
    if (tally_.statuses.without_result() > 0) out += ", " + tally_.statuses.without_result_text();
    if (tally_.with_missed_expectations > 0)
      out += fmt::format(", {} missed an expectation", tally_.with_missed_expectations);
    return out + "\n";
  }

  std::string failure_lines() const {
    std::string lines;
    std::size_t shown = 0;
    for (const auto& [seed, run] : results_.runs) {
      const RunVerdict& verdict = run.verdict;
      if (verdict.status == RunStatus::passed) continue;
      if (shown++ == kFailedSeedsShown) break;
      if (!verdict.has_result())
        lines += fmt::format("  {} {}  {}\n", style_.red("✘"), name_of(verdict.status), verdict.reason);
      for (const CheckVerdict& check : verdict.failures())
        lines += fmt::format("  {} {}  {}\n", style_.red(check.state == CheckState::vacuous ? "?" : "✘"), check.name,
                             check.shown());
      lines += fmt::format("    {}\n", style_.dim("reproduce: " + command_.scenario.failing_command(seed, verdict)));
    }
    return lines.empty() ? lines : lines + '\n';
  }

  /// Returns the main figures, without counts that are always 0.
  std::vector<MetricSamples> short_rows() const {
    std::vector<MetricSamples> rows;
    for (const FigureValue& figure : results_.figures) {
      const std::vector<double>& values = numbers_.at(figure.path);
      if (figure.count && figure.better == BetterIf::lower && std::ranges::max(values) == 0) continue;
      rows.push_back(pooled_.contains(figure.path) ? pooled_.at(figure.path) : seed_samples(figure.path, values));
      rows.back().label = figure.label;
      rows.back().share = figure.share;
    }
    return rows;
  }

  /// Returns a table of the numbers that differ between seeds.
  std::string full_table() const {
    std::string rows;
    for (const auto& [path, values] : numbers_) {
      const auto [least, most] = std::minmax_element(values.begin(), values.end());
      if (*least == *most) continue;
      const PointEstimate estimate = seed_samples(path, values).at(0);
      const auto [low, high] = estimate.interval.value_or(ConfidenceInterval());
      const auto shown = [&name = path](double value) { return number_text(name, value); };
      const std::string interval =
          estimate.half_width ? "± " + shown(*estimate.half_width) : fmt::format("[{:.2g}, {:.2g}]", low, high);
      rows += fmt::format("  {:<52} {:>12} {:<12} {:>12} {:>12} {:>6}\n", path, shown(estimate.mean), interval,
                          shown(*least), shown(*most), values.size());
    }

    if (rows.empty()) return rows;
    return fmt::format("  {:<52} {:>12}   {:<10} {:>12} {:>12} {:>6}\n", "", "mean", "95 %", "minimum", "maximum",
                       "runs") +
           rows + "\nin this table, a percentile is the mean of each run's percentile\n";
  }

  const SeedsCommand& command_;
  const SeedResults& results_;
  const std::map<std::string, std::vector<double>> numbers_;
  const std::map<std::string, MetricSamples> pooled_;
  const Style style_{colour_allowed(stdout)};
  VerdictTally tally_;
  PointCaveats caveats_;
};

}  // namespace

int run_seeds(const SeedsCommand& command, const GivenScenario& given) {
  hear_interrupts();
  Progress progress;
  const Overrides first{.set = command.scenario.set, .seed = command.first, .swarm = command.scenario.swarm};
  SeedResults results =
      run_seed_range(given, first, command.count, command.jobs, command.time_limit, [&](std::uint64_t done) {
        progress.show([&] { return fmt::format("{} of {} seeds done", done, command.count); });
      });
  progress.clear();
  for (auto& [seed, run] : results.runs) fail_on_missed_expectations(run.verdict, command.required);

  const SeedsPrinter printer(command, results);
  fmt::print("{}", command.json ? json_line(printer.value()) + "\n" : printer.text());
  if (interrupt_asked) return kExitInterrupted;
  return printer.all_passed() ? kExitOk : kExitCheckFailed;
}

}  // namespace conclave
