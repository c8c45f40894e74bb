#include "tools/regression/test_trials.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>
#include <utility>

#include "core/units.hpp"
#include "simulator/process/scratch.hpp"
#include "simulator/run/judge/strict_check.hpp"
#include "simulator/run/trials/pooled_runs.hpp"
#include "simulator/run/trials/trial.hpp"
#include "simulator/scenario/files/input_files.hpp"
#include "simulator/scenario/python/python_application.hpp"
#include "simulator/scenario/python/python_start.hpp"
#include "tools/explorer/shrinking/counterexample_file.hpp"

namespace conclave {

namespace fs = std::filesystem;

namespace {

using RunFigures = std::vector<FigureValue>;

/// Runs in the child process, and returns its output. Only a run without a folder gives figures.
std::string run_once(const fs::path& scenario, bool strict, std::uint64_t seed_offset,
                     std::optional<Recording> recording) {
  Overrides overrides;
  if (strict) overrides.set.emplace_back("strict=true");
  Loaded loaded = admit_to_process(load_scenario(scenario, overrides));
  if (loaded.scenario && seed_offset > 0) {
    overrides.seed = loaded.scenario->seed + seed_offset;
    loaded = load_scenario(scenario, overrides);
  }
  if (recording && loaded.scenario && loaded.scenario->results.trace != TraceKept::always)
    recording->trace = Recording::Trace::small;
  nlohmann::json results;
  const bool measures = !recording;
  RunVerdict verdict =
      run_trial(loaded, {.request = {.recording = std::move(recording)}, .results = measures ? &results : nullptr});
  // A test gives its own advice, which covers all its seeds.
  std::erase_if(verdict.advisories, [](const RunAdvisory& each) { return each.kind == kUnstatedWarnings; });
  RunFigures figures =
      measures && verdict.has_result() ? main_figure_values(results, ShownWork::every_kind) : RunFigures();
  return trial_output(std::move(verdict), std::move(figures));
}

bool needs_python(const fs::path& scenario) try {
  const Value document = overridden_document(scenario, {});
  return document.find("python") != nullptr || has_application(document);
} catch (const InputError&) {  // its run reports that
  return false;
}

std::string missing_result_text(const RunVerdict& verdict, std::string_view which, Duration limit) {
  if (verdict.status == RunStatus::invalid) return "the scenario is invalid: " + indented(verdict.reason, 2);
  if (verdict.status == RunStatus::timed_out)
    return fmt::format("the run {} was killed at the time limit of {}", which, rounded(limit));
  return fmt::format("the run {} failed: {}", which, indented(verdict.reason, 2));
}

/// Takes the runs of one scenario by their position: with a trace, without, and then the further seeds.
Trial trial_of(const std::map<std::size_t, JobResult>& runs, Duration limit) {
  Trial trial{read_trial<RunFigures>(runs.at(0)).verdict, {}};
  RunVerdict untraced;
  for (const auto& [position, ended] : runs) {
    trial.wall_time_s += ended.wall_time_s;
    if (position == 0) continue;
    TrialResult<RunFigures> result = read_trial<RunFigures>(ended);
    if (result.verdict.has_result() && trial.figures.size() + 1 == position)
      trial.figures.push_back(std::move(result.figures));
    (position == 1 ? untraced : trial.further_seeds.emplace_back()) = std::move(result.verdict);
  }

  if (!trial.verdict.has_result()) {
    trial.failure = missing_result_text(trial.verdict, "with a trace", limit);
  } else if (!untraced.has_result()) {
    trial.failure = missing_result_text(untraced, "without a trace", limit);
    trial.verdict = std::move(untraced);
  } else if (recorded_form(trial.verdict) != recorded_form(untraced)) {
    trial.failure = fmt::format("two runs differ\n  with a trace     {}\n  without a trace  {}",
                                recorded_form(trial.verdict).text(), recorded_form(untraced).text());
  } else {
    trial.verdict.advisories = std::move(untraced.advisories);  // without the notes about a folder that is gone
  }
  return trial;
}

}  // namespace

Expectation recorded_form(const RunVerdict& verdict) {
  Expectation form{verdict.status == RunStatus::passed ? "pass" : "fail", verdict.fingerprint,
                   verdict.decisions_fingerprint};
  for (const CheckVerdict& check : verdict.failures()) form.failed.try_emplace(check.name, check.state);
  return form;
}

std::string indented(std::string_view text, std::size_t columns) {
  std::string out;
  for (const char c : text) {
    out += c;
    if (c == '\n') out.append(columns, ' ');
  }
  return out;
}

bool run_trials(const std::vector<fs::path>& scenarios, const TrialPlan& plan,
                const std::function<void(const fs::path&, const Trial&)>& report) {
  if (start_python_early && std::ranges::any_of(scenarios, needs_python)) start_python_early();
  const Scratch scratch;
  const std::size_t runs_each = plan.seeds + 1;
  const auto job = [&](std::size_t number) {
    const fs::path& scenario = scenarios[number / runs_each];
    if (const std::size_t position = number % runs_each; position > 0)
      return run_once(scenario, plan.strict, position - 1, std::nullopt);
    // Compressed, because the trace of a large scenario is hundreds of megabytes.
    const Recording recording{scratch.path() / fmt::format("{}", number), Recording::Trace::compressed};
    std::string output = run_once(scenario, plan.strict, 0, recording);
    fs::remove_all(recording.folder);
    return output;
  };
  std::vector<std::map<std::size_t, JobResult>> ended(scenarios.size());
  std::size_t reported = 0;
  run_in_pool(runs_each * scenarios.size(), plan.jobs, pooled_runs(job, plan.time_limit), [&](JobResult&& result) {
    const std::size_t number = result.tag;
    ended[number / runs_each][number % runs_each] = std::move(result);
    for (; reported < scenarios.size() && ended[reported].size() == runs_each; reported++)
      report(scenarios[reported], trial_of(std::exchange(ended[reported], {}), plan.time_limit));
  });
  return reported == scenarios.size();
}

}  // namespace conclave
