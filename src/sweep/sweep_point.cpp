#include "sweep/sweep_point.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <nlohmann/json.hpp>

#include "core/diagnostics.hpp"
#include "engine/platform/platform.hpp"
#include "run/judged_run.hpp"
#include "sweep/run_report.hpp"
#include "sweep/units.hpp"
#include "trace/result_path.hpp"

namespace conclave {

namespace {

using SortedJson = nlohmann::json;

/// A reason is shown in a table.
std::string one_line(std::string text) {
  while (!text.empty() && text.back() == '\n') text.pop_back();
  for (char& c : text)
    if (c == '\n') c = ' ';
  return text;
}

std::string refusal(const std::string& why) {
  return RunReport{.run = {.status = std::string(kRunRefused), .reason = one_line(why)}}.bytes();
}

/// The metrics that are kept, and hints for those that are not there.
void keep_metrics(const std::vector<MetricSpec>& specs, const SortedJson& results, RunReport& report) {
  std::vector<Metric>& metrics = report.run.metrics;
  const std::vector<std::string> all = number_paths(results);
  if (specs.empty()) {
    for (const std::string& path : all) metrics.push_back({path, unit_of_path(path), *find_number(results, path)});
  }
  for (const MetricSpec& spec : specs) {
    if (const auto value = find_number(results, spec.path)) {
      metrics.push_back({spec.name, spec.unit, *value});
    } else if (const auto series = find_series(results, spec.path); !series.empty()) {
      for (std::size_t i = 0; i < series.size(); i++)
        if (series[i]) metrics.push_back({fmt::format("{}[{}]", spec.name, i), spec.unit, *series[i]});
    } else {
      report.missing[spec.name] = suggestion(spec.path, all);
    }
  }
}

std::string resolved_key(const Campaign& campaign, const Scenario& scenario) {
  return resolved_key(campaign.plan.provenance, scenario.resolved, campaign.sweep.scenario.parent_path());
}

}  // namespace

std::string resolved_key(const Campaign& campaign, const Point& point, std::uint64_t seed) {
  const Loaded loaded = campaign.scenario.load({.set = campaign.settings(point), .seed = seed});
  return loaded.scenario ? resolved_key(campaign, *loaded.scenario) : std::string();
}

std::string run_point(const Campaign& campaign, const Point& point, std::uint64_t seed) {
  const Loaded loaded = campaign.scenario.load({.set = campaign.settings(point), .seed = seed});
  if (!loaded.scenario) return refusal(loaded.errors);
  try {
    Run run(*loaded.scenario);
    const SortedJson results = report_value(judge_run(*loaded.scenario, run));
    RunReport report{.run = {.status = std::string(kRunOk),
                             .verdict = results.at("verdict"),
                             .fingerprint = results.at("fingerprint"),
                             .decisions_fingerprint = results.at("decisions_fingerprint"),
                             .resolved = resolved_key(campaign, *loaded.scenario)}};
    keep_metrics(campaign.sweep.metrics, results, report);
    return report.bytes();
  } catch (const PlatformError& error) {
    return refusal(fmt::format("platform: {}", error.what()));
  }
}

RunRecord record_of(const Workers::Ended& ended, std::map<std::string, std::string>& missing) {
  RunRecord run{.status = std::string(kRunCrashed)};
  if (ended.timed_out) {
    run.status = kRunTimedOut;
    run.reason = "killed at the time limit";
  } else if (ended.out_of_memory) {
    run.status = kRunOutOfMemory;
    run.reason = "killed at the memory limit";
  } else if (!ended.crash.empty()) {
    run.reason = one_line(ended.crash);
  } else if (std::optional<RunReport> report = RunReport::read(ended.output)) {
    run = std::move(report->run);
    missing.merge(report->missing);
  } else {
    run.reason = "ended without a result";
  }
  char host[256] = {};
  static_cast<void>(::gethostname(host, sizeof host - 1));
  run.wall_time_s = ended.wall_time_s;
  run.host = host;
  return run;
}

}  // namespace conclave
