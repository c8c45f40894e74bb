#include "run/judged_run.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string_view>
#include <utility>
#include <vector>

#include "core/checker.hpp"
#include "core/component.hpp"
#include "core/outcome.hpp"
#include "run/fault_coverage.hpp"
#include "run/performance_bounds.hpp"
#include "run/time_series.hpp"
#include "scenario/auctions.hpp"
#include "trace/ladder.hpp"
#include "trace/output.hpp"
#include "trace/run_folder.hpp"
#include "trace/trace_writer.hpp"

namespace conclave {

namespace {

std::string_view family_of(std::string_view kind, std::string_view name) {
  return find_component(kind, name)->family;
}

/// True if an agent runs something of that family, or if it is about any of them. An outcome that wants messages makes
/// the engine tell of each.
bool concerns(std::string_view family, const Scenario& scenario) {
  if (family == "any") return true;
  return std::any_of(scenario.groups.begin(), scenario.groups.end(), [family](const GroupSection& group) {
    return family_of(ProtocolKind::kName, group.protocol.name) == family ||
           std::any_of(group.layers.begin(), group.layers.end(),
                       [family](const auto& layer) { return family_of(LayerKind::kName, layer.name) == family; });
  });
}

/// A checker that found nothing to judge has shown nothing, so it has not passed: unless the scenario expects that, or
/// has nobody whom it could be about, which is said in a warning.
CheckResult weigh(const std::string& name, Verdict verdict, const Scenario& scenario, Report& report) {
  const std::vector<std::string>& expected = scenario.expected_to_pass;
  if (!verdict.holds || verdict.judged != 0) return {name, std::move(verdict)};
  const std::string_view family = family_of(CheckerKind::kName, name);
  if (!concerns(family, scenario)) {
    report.warnings.push_back(fmt::format("`{}` judged nothing: nobody here speaks a protocol of {}", name, family));
  } else if (std::find(expected.begin(), expected.end(), name) == expected.end()) {
    verdict.holds = false;
  }
  if (!verdict.detail.starts_with("nothing")) verdict.detail = "nothing was judged: " + verdict.detail;
  return {name, std::move(verdict)};
}

}  // namespace

Report judge_run(const Scenario& scenario, Run& run, RunOptions options) {
  Roster roster = scenario.roster;
  FaultCoverage strikes(scenario, roster);
  if (!scenario.faults.empty()) options.observers.push_back(&strikes);
  const RunFacts facts{
      roster,        scenario.seed, Time(scenario.heal_at), Time(scenario.stop_at), scenario.crypto.signatures,
      run.estimate()};
  std::vector<std::unique_ptr<Checker>> checkers;
  for (const CheckerCatalog::Chosen& chosen : scenario.checks) checkers.push_back(chosen.make(facts));
  std::vector<std::pair<std::string, std::unique_ptr<Outcome>>> outcomes;
  for (const std::string& name : OutcomeCatalog::names()) {
    if (!concerns(family_of(OutcomeKind::kName, name), scenario)) continue;
    Diagnostics none;
    outcomes.emplace_back(name, OutcomeCatalog::configure(name, Value(), none).make(facts));
  }
  for (const auto& checker : checkers) options.observers.push_back(checker.get());
  for (const auto& [name, outcome] : outcomes) options.observers.push_back(outcome.get());

  PerformanceBounds bounds;
  if (concerns("auction", scenario)) options.observers.push_back(&bounds);

  std::optional<TimeSeries> series;
  if (scenario.over_time) options.observers.push_back(&series.emplace(*scenario.over_time, scenario.roster));

  Report report{.scenario = scenario, .plan = run.plan(), .result = run.start(options)};
  const RunEnd& end = report.result.end;
  if (series) report.over_time = series->value(end);
  report.warnings = strikes.missed(report.result);
  report.warnings.insert(report.warnings.begin(), run.option_warnings().begin(), run.option_warnings().end());
  for (std::string& warning : auction_warnings(scenario)) report.warnings.push_back(std::move(warning));
  for (std::string& misfit : bounds.misfits(scenario.roster)) report.warnings.push_back(std::move(misfit));
  for (std::size_t i = 0; i < checkers.size(); i++)
    report.checks.push_back(weigh(scenario.checks[i].name, checkers[i]->conclude(end), scenario, report));
  for (const auto& [name, outcome] : outcomes)
    report.outcomes.push_back({name, outcome->value(end), outcome->summary(end)});
  return report;
}

Report record_run(const Scenario& scenario, Run& run, const Recording& recording, RunOptions options) {
  RunFolder folder(recording.folder);
  std::optional<Output> trace_file;
  std::optional<TraceWriter> trace;
  LadderBuilder ladder;
  if (recording.trace != Recording::Trace::none) {
    const bool compressed = recording.trace == Recording::Trace::compressed;
    trace_file.emplace(folder.path() / (compressed ? kCompressedTraceFile : kTraceFile),
                       compressed ? Output::Compression::zstd : Output::Compression::none);
    trace.emplace(*trace_file, trace_header(scenario, run.plan()), scenario.roster);
    options.observers.push_back(&*trace);
    options.observers.push_back(&ladder);
  }
  Report report = judge_run(scenario, run, std::move(options));
  report.folder = folder.target().string();
  if (trace_file) trace_file->close();
  if (trace_file) write_file(folder.path() / kLadderFile, ladder.ladder().json());
  write_results(report, run.resolved(), folder);
  folder.publish();
  return report;
}

nlohmann::ordered_json run_file(const std::filesystem::path& file, const Overrides& overrides,
                                const Recording& recording) {
  const Loaded loaded = load_scenario(file, overrides);
  if (!loaded.scenario) throw std::runtime_error(loaded.errors);
  try {
    Run run(*loaded.scenario);
    return report_value(recording.folder.empty() ? judge_run(*loaded.scenario, run)
                                                 : record_run(*loaded.scenario, run, recording));
  } catch (const PlatformError& error) {
    throw std::runtime_error(fmt::format("{}: error: platform: {}", file.string(), error.what()));
  }
}

}  // namespace conclave
