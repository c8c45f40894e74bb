#include "tools/regression/test_trials.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <deque>
#include <map>
#include <nlohmann/json.hpp>
#include <optional>
#include <utility>

#include "core/units.hpp"
#include "simulator/process/interrupt.hpp"
#include "simulator/process/reexec.hpp"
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
std::string run_once(const fs::path& scenario, const TrialPlan& plan, std::uint64_t seed_offset,
                     std::optional<Recording> recording) {
  Overrides overrides;
  if (plan.strict) overrides.set.emplace_back("strict=true");
  if (plan.first_seed) overrides.seed = *plan.first_seed + seed_offset;
  Loaded loaded = admit_to_process(load_scenario(scenario, overrides));
  if (loaded.scenario && !plan.first_seed && seed_offset > 0) {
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

std::string missing_result_text(const RunVerdict& verdict, std::string_view which, Duration limit) {
  if (verdict.status == RunStatus::invalid) return "the scenario is invalid: " + indented(verdict.reason, 2);
  if (verdict.status == RunStatus::timed_out)
    return fmt::format("the run {} was killed at the time limit of {}", which, rounded(limit));
  return fmt::format("the run {} failed: {}", which, indented(verdict.reason, 2));
}

/// The runs of a scenario have these positions, and its further seeds the following ones.
constexpr std::size_t kTracedRun = 0, kUntracedRun = 1;
constexpr std::string_view kWithTrace = "with a trace", kWithoutTrace = "without a trace";
constexpr std::string_view kInNewProcess = "in a new process";

void fail_as_different(Trial& trial, std::string_view which, const std::string& first, const std::string& second) {
  trial.runs_differ = true;
  trial.failure = fmt::format("two runs differ\n  {:<16}  {}\n  {:<16}  {}",
                              which == kInNewProcess ? "in this process" : kWithTrace, first, which, second);
  if (which == kInNewProcess) trial.failure += "\n  an order may depend on addresses, as that of a set of objects does";
}

/// Fails the trial unless a second run of its own seed has the same result. `which` describes that run.
void require_same_run(Trial& trial, const RunVerdict& second, std::string_view which, Duration limit) {
  if (!second.has_result()) {
    trial.failure = missing_result_text(second, which, limit);
    trial.verdict = second;
  } else if (recorded_form(trial.verdict) != recorded_form(second)) {
    fail_as_different(trial, which, recorded_form(trial.verdict).text(), recorded_form(second).text());
  }
}

/// Takes the runs of one scenario by their position.
Trial trial_of(const std::map<std::size_t, JobResult>& runs, const TrialPlan& plan) {
  Trial trial;
  RunVerdict untraced;
  for (const auto& [position, ended] : runs) {
    trial.wall_time_s += ended.wall_time_s;
    TrialResult<RunFigures> result = read_trial<RunFigures>(ended);
    if (result.verdict.has_result() && trial.figures.size() + kUntracedRun == position)
      trial.figures.push_back(std::move(result.figures));

    if (position == kTracedRun) {
      trial.verdict = std::move(result.verdict);
    } else if (position == kUntracedRun) {
      untraced = std::move(result.verdict);
    } else {
      trial.further_seeds.push_back(std::move(result.verdict));
    }
  }

  if (plan.first_seed) {
    trial.verdict = std::move(untraced);
    trial.verdict.seed = *plan.first_seed;  // a run without a result lacks it
    return trial;
  }

  if (!trial.verdict.has_result()) {
    trial.failure = missing_result_text(trial.verdict, kWithTrace, plan.time_limit);
    return trial;
  }
  require_same_run(trial, untraced, kWithoutTrace, plan.time_limit);
  // The traced run also has notes about its folder, which is gone.
  if (trial.failure.empty()) trial.verdict.advisories = std::move(untraced.advisories);
  return trial;
}

/// Takes the run in a new process that follows a mismatch or precedes an update.
void add_repetition(Trial& trial, const JobResult& ended, Duration limit) {
  const TrialResult<RunFigures> repeated = read_trial<RunFigures>(ended);
  trial.wall_time_s += ended.wall_time_s;
  require_same_run(trial, repeated.verdict, kInNewProcess, limit);
  if (!trial.failure.empty()) return;

  const std::vector<FigureChange> changes =
      changed_figures(summarise_test_figures({trial.figures.front()}), summarise_test_figures({repeated.figures}));
  if (changes.empty()) return;
  const auto [first, second] = changes.front().shown_values();
  const std::string label = changes.front().label() + ": ";
  fail_as_different(trial, kInNewProcess, label + first, label + second);
}

/// Gives the runs of all scenarios to a pool, and makes trials of their results. A job's number combines the index of
/// its scenario and its position.
class TrialRunner {
 public:
  /// Borrows the arguments.
  TrialRunner(const std::vector<fs::path>& scenarios, const TrialPlan& plan, const TrialHandlers& handlers)
      : scenarios_(scenarios),
        plan_(plan),
        handlers_(handlers),
        first_position_(plan.first_seed ? kUntracedRun : kTracedRun),
        repetition_(kUntracedRun + plan.seeds),
        positions_(repetition_ + 1),
        states_(scenarios.size()) {}

  bool run() {
    if (start_python_early && std::ranges::any_of(scenarios_, needs_python)) start_python_early();
    const auto job = [this](std::size_t number) { return perform(number); };
    ForkServerPool pool(std::min<std::size_t>(plan_.jobs, repetition_ * scenarios_.size()),
                        pooled_runs(job, plan_.time_limit));

    for (std::size_t reported = 0; reported < scenarios_.size();) {
      if (interrupt_asked) return false;
      fill(pool);
      for (JobResult& ended : pool.wait()) collect(std::move(ended));
      for (; reported < scenarios_.size() && states_[reported].is_complete; reported++)
        if (!handlers_.report(scenarios_[reported], std::exchange(states_[reported].trial, {}))) return true;
    }
    return true;
  }

 private:
  struct State {
    std::map<std::size_t, JobResult> runs;  ///< by position, until they have all ended
    Trial trial;
    bool is_complete = false;
  };

  /// Repetitions come first, because the reports of all later scenarios wait for them.
  void fill(ForkServerPool& pool) {
    for (; !repetitions_.empty() && !pool.full(); repetitions_.pop_front()) pool.add(repetitions_.front());
    for (; next_job_ < positions_ * scenarios_.size() && !pool.full(); next_job_++) {
      const std::size_t position = next_job_ % positions_;
      if (position >= first_position_ && position < repetition_) pool.add(next_job_);
    }
  }

  /// Runs in the child process, and returns its output.
  std::string perform(std::size_t number) const {
    const std::size_t position = number % positions_;
    const fs::path& scenario = scenarios_[number / positions_];
    ::setenv("TMPDIR", scratch_.path().c_str(), 1);  // a job that is killed cannot remove its own files
    if (position == repetition_) return reexecute(scenario.native(), {}).value_or("");

    if (position != kTracedRun) return run_once(scenario, plan_, position - kUntracedRun, std::nullopt);

    // Compressed, because the trace of a large scenario is hundreds of megabytes.
    const Recording recording{scratch_.path() / fmt::format("{}", number), Recording::Trace::compressed};
    std::string output = run_once(scenario, plan_, 0, recording);
    fs::remove_all(recording.folder);
    return output;
  }

  void collect(JobResult&& ended) {
    const std::size_t index = ended.tag / positions_, position = ended.tag % positions_;
    State& state = states_[index];
    if (position == repetition_) {
      add_repetition(state.trial, ended, plan_.time_limit);
      state.is_complete = true;
      return;
    }

    state.runs[position] = std::move(ended);
    if (state.runs.size() < repetition_ - first_position_) return;
    state.trial = trial_of(std::exchange(state.runs, {}), plan_);

    if (state.trial.failure.empty() && (plan_.update || handlers_.is_mismatch(scenarios_[index], state.trial))) {
      repetitions_.push_back(index * positions_ + repetition_);
    } else {
      state.is_complete = true;
    }
  }

  const std::vector<fs::path>& scenarios_;
  const TrialPlan& plan_;
  const TrialHandlers& handlers_;
  const std::size_t first_position_;
  const std::size_t repetition_;  ///< the position of the run in a new process, which is the last
  const std::size_t positions_;
  const Scratch scratch_;
  std::vector<State> states_;
  std::size_t next_job_ = 0;
  std::deque<std::size_t> repetitions_;  ///< the jobs that wait for room in the pool
};

}  // namespace

Expectation recorded_form(const RunVerdict& verdict) {
  Expectation form{verdict.status == RunStatus::passed ? "pass" : "fail", verdict.fingerprint,
                   verdict.decisions_fingerprint};
  for (const CheckVerdict& check : verdict.failures()) form.failed.try_emplace(check.name, check.state);
  for (const CheckVerdict& check : verdict.checks)
    if (check.name != kStrictCheck && !form.failed.contains(check.name)) form.passed.insert(check.name);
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

bool needs_python(const fs::path& scenario) try {
  const Value document = overridden_document(scenario, {});
  return document.find("python") != nullptr || has_application(document);
} catch (const InputError&) {  // its run reports that
  return false;
}

bool run_trials(const std::vector<fs::path>& scenarios, const TrialPlan& plan, const TrialHandlers& handlers) {
  return TrialRunner(scenarios, plan, handlers).run();
}

bool perform_requested_run(const TrialPlan& plan) {
  const std::optional<Reexecution> process = Reexecution::take();
  if (process) process->reply(run_once(process->request, plan, 0, std::nullopt));
  return process.has_value();
}

}  // namespace conclave
