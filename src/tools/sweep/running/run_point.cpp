#include "tools/sweep/running/run_point.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "core/diagnostics.hpp"
#include "core/results/result_units.hpp"
#include "core/text/join_text.hpp"
#include "core/text/json.hpp"
#include "simulator/engine/platform/platform.hpp"
#include "simulator/run/results/figure_values.hpp"
#include "simulator/run/results/verdicts/advisory_json.hpp"
#include "simulator/run/trials/pooled_runs.hpp"
#include "simulator/run/trials/run_histograms.hpp"
#include "simulator/run/trials/trial.hpp"
#include "simulator/run/waits/wait_demand.hpp"
#include "simulator/trace/results/result_path.hpp"
#include "simulator/trace/results/stored_results.hpp"
#include "tools/sweep/settings/point_settings.hpp"
#include "tools/sweep/statistics/verdict_metrics.hpp"
#include "tools/sweep/storage/named_inputs.hpp"
#include "tools/sweep/storage/program_files.hpp"
#include "tools/sweep/storage/run_inputs.hpp"
#include "tools/sweep/storage/series_names.hpp"

namespace conclave {

namespace {

using SortedJson = nlohmann::json;

/// What a sweep keeps of a run beside its verdict. The members are those of RunRecord.
struct PointFigures {
  std::vector<Metric> metrics;
  std::vector<std::pair<std::string, std::string>> missing;  ///< the metrics that the run lacks, with hints
  std::string resolved, packed_results, advisories, settings;
  std::vector<RunInput> inputs;
  std::string histograms;
  bool has_kept_up = false;
  auto members() {
    return std::tie(metrics, missing, resolved, packed_results, advisories, settings, inputs, histograms, has_kept_up);
  }
};

void keep_arithmetic(const MetricSpec& spec, const Expression& expression, const SortedJson& results,
                     PointFigures& figures) {
  std::string hint = "its value is undefined, as after a division by zero";
  const std::optional<double> value = expression.number([&](const std::string& path) {
    const std::optional<double> operand = find_number(results, path);
    if (!operand) hint = fmt::format("`{}` has no value", path);
    return operand;
  });
  if (value)
    figures.metrics.push_back({spec.name, spec.unit, *value / spec.factor});
  else
    figures.missing.emplace_back(spec.name, hint);
}

void keep_histogram(const MetricSpec& spec, const SortedJson& results, PointFigures& figures) {
  const SortedJson buckets = find_result(results, spec.path).value_or(SortedJson());
  for (const SortedJson& bucket : buckets)
    figures.metrics.push_back({fmt::format("{}[{}]", spec.name, bucket.at("up_to_ns").get<std::uint64_t>()), spec.unit,
                               bucket.at("count").get<double>()});
  if (buckets.empty()) figures.missing.emplace_back(spec.name, "no measured work was completed");
}

/// A time series of one step stays a series, because other seeds can have more steps.
std::optional<double> single_value_of(const MetricSpec& spec, const SortedJson& results) {
  if (spec.shape == MetricShape::steps) return std::nullopt;
  return spec.shape == MetricShape::verdict ? verdict_metric(results, spec.path) : find_number(results, spec.path);
}

void keep_series(const MetricSpec& spec, const std::vector<std::optional<double>>& series, const SortedJson& results,
                 std::vector<Metric>& metrics) {
  for (std::size_t i = 0; i < series.size(); i++)
    if (series[i]) metrics.push_back({fmt::format("{}[{}]", spec.name, i), spec.unit, *series[i] / spec.factor});

  if (!spec.path.ends_with(kStepTimesPath)) return;
  const std::string kind = spec.path.substr(0, spec.path.size() - kStepTimesPath.size());
  if (const std::optional<double> end = find_number(results, kind + "finished_by_s"))
    metrics.push_back({spec.name + std::string(kFinishedBySuffix), spec.unit, *end / spec.factor});
}

/// Adds the values of the metrics to `figures`, and hints for those that the results lack.
void keep_metrics(const std::vector<MetricSpec>& specs, const SortedJson& results, PointFigures& figures) {
  std::vector<Metric>& metrics = figures.metrics;
  if (specs.empty()) {
    for (const std::string& path : number_paths(results))
      metrics.push_back({path, unit_of_path(path), *find_number(results, path)});
    for (const FigureValue& figure : main_figure_values(results))
      if (std::ranges::count(metrics, figure.path, &Metric::name) == 0)
        metrics.push_back({figure.path, unit_of_path(figure.path), figure.value});
    std::ranges::sort(metrics, {}, &Metric::name);
  }

  for (const MetricSpec& spec : specs) {
    if (spec.arithmetic) {
      keep_arithmetic(spec, *spec.arithmetic, results, figures);
    } else if (spec.shape == MetricShape::histogram) {
      keep_histogram(spec, results, figures);
    } else if (const std::optional<double> value = single_value_of(spec, results)) {
      metrics.push_back({spec.name, spec.unit, *value / spec.factor});
    } else if (spec.optional) {
      continue;
    } else if (const auto series = find_series(results, spec.path); !series.empty()) {
      keep_series(spec, series, results, metrics);
    } else if (const auto found = find_result(results, spec.path); found && found->is_null()) {
      figures.missing.emplace_back(spec.name,
                                   fmt::format("`{}` exists, but is null: there was nothing to measure", spec.path));
    } else if (spec.path.starts_with("performance.")) {
      figures.missing.emplace_back(spec.name,
                                   "the runs have no work, or several kinds; `measure` in the scenario selects one");
    } else {
      figures.missing.emplace_back(spec.name, suggestion(spec.path, number_paths(results)));
    }
  }
}

bool has_kept_up(const SortedJson& results) {
  const auto performance = results.find("performance");
  return performance != results.end() && performance->contains("saturated") && performance->at("saturated") == false;
}

/// Returns the RunRecord::histograms of the metrics that keep_metrics() has found.
std::string histograms_of(const std::vector<MetricSpec>& specs, const SortedJson& results,
                          const std::vector<Metric>& metrics) {
  RunHistograms histograms;
  if (specs.empty())
    for (const Metric& metric : metrics) histograms.add(metric.name, results, metric.name);
  for (const MetricSpec& spec : specs)
    if (!spec.arithmetic && spec.shape == MetricShape::number)
      histograms.add(spec.name, results, spec.path, spec.factor);
  return histograms.text();
}

/// A run measures the waits of all kinds of work or of none.
bool has_measured_waits(const SortedJson& results) {
  const SortedJson timing = results.value("work_timing", SortedJson::object());
  return std::all_of(timing.begin(), timing.end(), [](const SortedJson& kind) { return kind.contains(kWaitsKey); });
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

/// Notes the work that the metrics leave out. A run states this beside its counts, but a sweep shows only metrics,
/// whose points can then describe different agents.
std::optional<Advisory> not_counted_note(const SortedJson& work) {
  for (const auto& [kind, counts] : work.items())
    if (const auto left_out = counts.value("not_counted", std::uint64_t{0}); left_out > 0)
      return Advisory("not_counted",
                      fmt::format("the metrics leave out {} of {} `{}`, whose agents were Byzantine or down, so points "
                                  "with other faults count other agents",
                                  left_out, left_out + counts.value("offered", std::uint64_t{0}), kind),
                      {{"work", kind}, {"not_counted", left_out}});
  return std::nullopt;
}

/// `used` gets the files that external programs have read.
RunVerdict simulate_point(const Campaign& campaign, SweepTask task, const Scenario& scenario, const InputRecord& files,
                          std::map<std::filesystem::path, std::string>& used, PointFigures& figures) try {
  std::string resolved = key_of_scenario(campaign, scenario, files);
  const ProgramFiles program_files(scenario);

  const HistogramRecording recording;  // The stored results then also serve a percentile that is added later.
  SortedJson results;
  TrialOptions options{.results = &results};
  if (task.repetition == 0)
    options.inspect = [&](const PreparedRun& run) {
      figures.settings = settings_of_point(campaign, task.point, scenario, run).text();
    };
  options.request.detail.omit_unread();
  for (const MetricSpec& metric : campaign.sweep.metrics)
    for (const std::string& path : metric.paths()) {
      options.request.detail.cover(path);
      if (names_waits(path)) ask_for_waits(options.request.detail);
    }

  RunVerdict verdict = run_trial(scenario, std::move(options));
  if (scenario.python_inputs) figures.inputs = RunInputs(campaign.plan).entries_for(python_reads());
  if (!verdict.has_result()) return verdict;

  used = program_files.hashes();
  figures.resolved = std::move(resolved);
  keep_metrics(campaign.sweep.metrics, results, figures);
  figures.histograms = histograms_of(campaign.sweep.metrics, results, figures.metrics);
  figures.has_kept_up = has_kept_up(results);
  figures.packed_results = pack_results(results);

  SortedJson& advisories = results.at("advisories");
  if (const std::optional<Advisory> note = not_counted_note(results.at("work"))) {
    add_advisory(verdict.advisories, AdvisoryLevel::note, *note);
    advisories.emplace_back(advisories_json({}, {*note}).front());
  }

  for (SortedJson& advisory : advisories) advisory["text"] = table_line(advisory.at("text"));
  if (!advisories.empty()) figures.advisories = json_line(advisories);
  return verdict;
} catch (const InputError& error) {
  return {RunStatus::invalid, error.what()};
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
  PointFigures figures;
  RunVerdict verdict =
      loaded.scenario ? simulate_point(campaign, task, *loaded.scenario, files, used, figures) : run_trial(loaded);

  for (const InputFile& file : files.files()) used.try_emplace(file.path, file.hash);
  for (const auto& [path, hash] : used)
    if (!campaign.identity_files.contains(path))
      figures.inputs.push_back({RunInputs(campaign.plan).relative_path(path), hash});
  return trial_output(std::move(verdict), std::move(figures));
}

std::optional<RunRecord> with_metrics_of(const Campaign& campaign, RunRecord stored) {
  const std::optional<SortedJson> results = unpack_results(stored.packed_results);
  if (!results) return std::nullopt;
  for (const MetricSpec& metric : campaign.sweep.metrics)
    for (const std::string& path : metric.paths())
      if (meets_shortened_list(*results, path) || (names_waits(path) && !has_measured_waits(*results)))
        return std::nullopt;

  PointFigures figures;
  keep_metrics(campaign.sweep.metrics, *results, figures);
  if (!figures.missing.empty()) return std::nullopt;  // a new run lists more, or reports why the metric is missing
  stored.metrics = std::move(figures.metrics);
  stored.histograms = histograms_of(campaign.sweep.metrics, *results, stored.metrics);
  return stored;
}

RunRecord record_of(const Workers::Ended& ended, std::map<std::string, std::string>& missing) {
  auto [verdict, figures] = read_trial<PointFigures>(ended);
  RunRecord run{.metrics = std::move(figures.metrics),
                .resolved = std::move(figures.resolved),
                .inputs = std::move(figures.inputs),
                .packed_results = std::move(figures.packed_results),
                .advisories = std::move(figures.advisories),
                .settings = std::move(figures.settings),
                .histograms = std::move(figures.histograms),
                .has_kept_up = figures.has_kept_up};
  store_verdict(verdict, run);
  missing.insert(figures.missing.begin(), figures.missing.end());

  char host[256] = {};
  static_cast<void>(::gethostname(host, sizeof host - 1));
  run.wall_time_s = ended.wall_time_s;
  run.host = host;
  return run;
}

}  // namespace conclave
