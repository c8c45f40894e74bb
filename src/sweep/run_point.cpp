#include "sweep/run_point.hpp"

#include <fmt/core.h>
#include <unistd.h>

#include <nlohmann/json.hpp>
#include <utility>

#include "core/diagnostics.hpp"
#include "core/join_text.hpp"
#include "core/json.hpp"
#include "core/result_units.hpp"
#include "engine/platform/platform.hpp"
#include "run/advisory_json.hpp"
#include "run/judged_run.hpp"
#include "run/pooled_runs.hpp"
#include "sweep/named_inputs.hpp"
#include "sweep/program_files.hpp"
#include "sweep/run_inputs.hpp"
#include "sweep/run_report.hpp"
#include "trace/result_path.hpp"
#include "trace/stored_results.hpp"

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

RunReport refusal(const std::string& why) {
  return {.run = {.status = std::string(kRunRefused), .reason = one_line(why)}};
}

void keep_arithmetic(const MetricSpec& spec, const Expression& expression, const SortedJson& results,
                     RunReport& report) {
  std::string hint = "its value is undefined, as after a division by zero";
  const std::optional<double> value = expression.number([&](const std::string& path) {
    const std::optional<double> operand = find_number(results, path);
    if (!operand) hint = fmt::format("`{}` has no value", path);
    return operand;
  });
  if (value)
    report.run.metrics.push_back({spec.name, spec.unit, *value});
  else
    report.missing[spec.name] = hint;
}

/// The metrics that are kept, and hints for those that are not there.
void keep_metrics(const std::vector<MetricSpec>& specs, const SortedJson& results, RunReport& report) {
  std::vector<Metric>& metrics = report.run.metrics;
  if (specs.empty()) {
    for (const std::string& path : number_paths(results))
      metrics.push_back({path, unit_of_path(path), *find_number(results, path)});
  }
  for (const MetricSpec& spec : specs) {
    if (spec.arithmetic) {
      keep_arithmetic(spec, *spec.arithmetic, results, report);
    } else if (const auto value = find_number(results, spec.path)) {
      metrics.push_back({spec.name, spec.unit, *value});
    } else if (const auto series = find_series(results, spec.path); !series.empty()) {
      for (std::size_t i = 0; i < series.size(); i++)
        if (series[i]) metrics.push_back({fmt::format("{}[{}]", spec.name, i), spec.unit, *series[i]});
    } else if (const auto found = find_result(results, spec.path); found && found->is_null()) {
      report.missing[spec.name] = fmt::format("`{}` exists, but is null: there was nothing to measure", spec.path);
    } else if (spec.path.starts_with("performance.")) {
      report.missing[spec.name] = "the runs have no work, or several kinds; `measure` in the scenario selects one";
    } else {
      report.missing[spec.name] = suggestion(spec.path, number_paths(results));
    }
  }
}

std::string given_keys(const Value& options) {
  std::set<std::string> keys;
  for (const Value::Entry& entry : options.entries) keys.insert(entry.key + '{' + given_keys(entry.value) + '}');
  return join_text(keys, ",");
}

/// An option that is not set may be derived from the platform, so setting it to its default makes a different run.
std::string given_options(const Scenario& scenario) {
  std::string text;
  const auto add = [&](const auto& chosen) { text += (chosen.derive ? given_keys(*chosen.written) : "") + ';'; };
  for (const GroupSection& group : scenario.groups) {
    add(group.protocol);
    for (const auto& layer : group.layers) add(layer);
  }
  return text;
}

/// Requires that `files` has recorded the loading of the scenario. Throws InputError.
std::string key_of_scenario(const Campaign& campaign, const Scenario& scenario, const InputRecord& files) {
  record_platform_files(scenario.platform);
  std::string hashes = campaign.declared_inputs + scenario.python_hash;
  for (const InputFile& file : files.files())
    if (file.kind != InputKind::yaml) hashes += file.hash;
  if (!campaign.option_files.empty())
    for (const std::string& text : option_texts(scenario))
      if (const auto file = campaign.option_files.find(option_file_key(scenario, text));
          file != campaign.option_files.end())
        hashes += file->second;
  return resolved_key(campaign.plan.provenance, scenario.resolved, hashes + given_options(scenario));
}

void keep_verdict(const SortedJson& results, RunRecord& run) {
  run.status = kRunOk;
  run.verdict = results.at("verdict").get<std::string>();
  run.fingerprint = results.at("fingerprint").get<std::string>();
  run.decisions_fingerprint = results.at("decisions_fingerprint").get<std::string>();
  for (const SortedJson& check : results.at("checks"))
    if (check.at("verdict") != "pass")
      run.failed_checks.push_back(
          {check.at("name"), one_line(check.at("detail")), one_line(check.value("reworded", ""))});
}

void keep_advisories(SortedJson advisories, RunRecord& run) {
  for (SortedJson& advisory : advisories) {
    advisory["text"] = one_line(advisory.at("text"));
    (advisory.at("level") == "note" ? run.notes : run.warnings).push_back(advisory.at("text"));
  }
  if (!advisories.empty()) run.advisories = json_line(advisories);
}

/// `used` gets the files that programs have read.
RunReport simulate_point(const Campaign& campaign, const Scenario& scenario, const InputRecord& files,
                         std::map<std::filesystem::path, std::string>& used) {
  try {
    RunReport report{.run = {.resolved = key_of_scenario(campaign, scenario, files)}};
    const ProgramFiles program_files(scenario);
    const SortedJson results = [&] {  // the programs and their working folders end with the run
      ResultDetail detail;
      for (const MetricSpec& metric : campaign.sweep.metrics)
        for (const std::string& path : metric.paths()) detail.cover(path);
      Run run(scenario);
      return report_value(judge_run(scenario, run, {}, detail));
    }();
    keep_verdict(results, report.run);
    keep_metrics(campaign.sweep.metrics, results, report);
    report.run.packed_results = pack_results(results);
    used = program_files.hashes();
    SortedJson advisories = results.at("advisories");
    for (const std::filesystem::path& file : program_files.too_large()) {
      const std::string path = RunInputs(campaign.plan).relative_path(file);
      const Advisory warning(
          "unhashed_input",
          fmt::format(
              "a program read `{}`, which is larger than {} GiB and is not hashed; use --force after changing it", path,
              kHashedBytesMax >> 30),
          {{"file", path}});
      advisories.emplace_back(advisories_json({warning}, {}).front());
    }
    keep_advisories(std::move(advisories), report.run);
    return report;
  } catch (const PlatformError& error) {
    return refusal(fmt::format("platform: {}", error.what()));
  } catch (const InputError& error) {
    return refusal(error.what());
  }
}

}  // namespace

std::string resolved_key(const Campaign& campaign, SweepTask task) {
  const InputRecord files;
  const Loaded loaded = campaign.load(task.point, task.repetition);
  try {
    return loaded.scenario ? key_of_scenario(campaign, *loaded.scenario, files) : std::string();
  } catch (const InputError&) {
    return {};  // the run reports it
  }
}

std::string run_point(const Campaign& campaign, SweepTask task) {
  const InputRecord files;
  const Loaded loaded = admit_to_process(campaign.load(task.point, task.repetition));
  std::map<std::filesystem::path, std::string> used;
  RunReport report = loaded.scenario ? simulate_point(campaign, *loaded.scenario, files, used) : refusal(loaded.errors);
  for (const InputFile& file : files.files()) used.try_emplace(file.path, file.hash);
  for (const auto& [path, hash] : used)
    if (!campaign.identity_files.contains(path))
      report.run.inputs.push_back({RunInputs(campaign.plan).relative_path(path), hash});
  return report.bytes();
}

std::optional<RunRecord> with_metrics_of(const Campaign& campaign, RunRecord stored) {
  const std::optional<SortedJson> results = unpack_results(std::exchange(stored.packed_results, {}));
  if (!results) return std::nullopt;
  RunReport report{.run = std::move(stored)};
  report.run.metrics.clear();
  keep_metrics(campaign.sweep.metrics, *results, report);
  if (!report.missing.empty()) return std::nullopt;  // a new run lists more, or tells why the metric is missing
  return std::move(report.run);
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
