#include "run/experiment.hpp"

#include <fmt/format.h>

#include "core/diagnostics.hpp"
#include "core/text/json.hpp"
#include "core/units.hpp"
#include "simulator/run/results/files/output_guard.hpp"
#include "simulator/run/trials/trial.hpp"
#include "simulator/scenario/files/shipped.hpp"

namespace conclave {

namespace {

ExperimentResult result_of(nlohmann::json all) {
  ExperimentResult result;
  result.passed = all.at("verdict") == "pass";
  for (const nlohmann::json& check : all.at("checks"))
    result.checks.push_back(
        {check.at("name"), check.at("verdict") == "pass", check.at("detail"), check.at("kind"), check.at("values")});

  all.at("warnings").get_to(result.warnings);
  all.at("notes").get_to(result.notes);
  result.advisories = all.at("advisories");
  all.at("fingerprint").get_to(result.fingerprint);
  all.at("decisions_fingerprint").get_to(result.decisions_fingerprint);
  result.metrics = all.at("metrics");
  result.outcome = all.at("outcome");
  result.all = std::move(all);
  return result;
}

}  // namespace

/// Keeps the loader's types out of the installed header.
struct Experiment::Loader {
  static Loaded load(const Experiment& experiment) {
    const Overrides overrides{.set = experiment.set_, .seed = experiment.seed_, .swarm = experiment.swarm_};
    return experiment.text_ ? load_scenario_text(*experiment.text_, experiment.file_, overrides)
                            : load_scenario(experiment.file_, overrides);
  }
};

const ExperimentCheck& ExperimentResult::check(std::string_view name) const {
  std::vector<std::string> names;
  for (const ExperimentCheck& each : checks) {
    if (each.name == name) return each;
    names.push_back(each.name);
  }
  throw ExperimentError(fmt::format("the scenario has no check `{}`: {}", name, suggestion(name, names)));
}

Experiment Experiment::from_file(const std::filesystem::path& file) {
  Experiment experiment;
  experiment.file_ = or_shipped(file);
  return experiment;
}

Experiment Experiment::from_text(std::string yaml, const std::filesystem::path& folder) {
  Experiment experiment;
  experiment.file_ = folder / "text";
  experiment.text_ = std::move(yaml);
  return experiment;
}

Experiment Experiment::set(std::string_view path, std::string_view value) const {
  Experiment changed = *this;
  changed.set_.push_back(fmt::format("{}={}", path, value));
  return changed;
}

Experiment Experiment::seed(std::uint64_t seed) const {
  Experiment changed = *this;
  changed.seed_ = seed;
  return changed;
}

Experiment Experiment::swarm() const {
  Experiment changed = *this;
  changed.swarm_ = true;
  return changed;
}

Experiment Experiment::time_limit(std::chrono::nanoseconds limit) const {
  Experiment changed = *this;
  changed.time_limit_ = limit;
  return changed;
}

Experiment Experiment::record_to(std::filesystem::path folder, bool trace) const {
  Experiment changed = *this;
  changed.folder_ = std::move(folder);
  changed.trace_ = trace;
  return changed;
}

Experiment Experiment::tables() const {
  Experiment changed = *this;
  changed.tables_ = true;
  return changed;
}

std::string Experiment::validate() const {
  return Loader::load(*this).errors;
}

ExperimentResult Experiment::run() const {
  const auto job = [this] {
    const InputRecord inputs;
    const Loaded loaded = Loader::load(*this);
    if (!loaded.scenario) throw ExperimentError(loaded.errors);
    const Scenario& scenario = *loaded.scenario;
    if (!folder_.empty()) check_run_folder(folder_, scenario, scenario_inputs(scenario, inputs));

    RunRequest request;
    if (!folder_.empty())
      request.recording = Recording{folder_, trace_ ? Recording::Trace::plain : Recording::Trace::none};
    if (tables_) request.keep_tables();
    nlohmann::json results;
    RunVerdict verdict = run_trial(scenario, {.request = std::move(request), .results = &results});
    return trial_output(std::move(verdict), json_line(results));
  };

  const JobResult ended = *run_job(job, {1, time_limit_.value_or(kNoTimeLimit), OnInterrupt::ignore});
  const auto [verdict, results] = read_trial<std::string>(ended);
  if (verdict.status == RunStatus::timed_out)
    throw ExperimentError(fmt::format("the run exceeded its time limit of {}", rounded(*time_limit_)));
  if (verdict.status == RunStatus::crashed && ended.crash.empty())
    throw ExperimentError(fmt::format("the run of {} exited without a result", file_.string()));
  if (!verdict.has_result()) throw ExperimentError((ended.signalled ? "the run crashed: " : "") + verdict.reason);

  auto all = parse_json<nlohmann::json>(results);
  all["wall_time_s"] = ended.wall_time_s;
  return result_of(std::move(all));
}

}  // namespace conclave
