#include "regression/test_trials.hpp"

#include <fmt/core.h>

#include <nlohmann/json.hpp>
#include <stdexcept>

#include "core/json.hpp"
#include "core/units.hpp"
#include "process/jobs.hpp"
#include "process/scratch.hpp"
#include "regression/test_expect.hpp"
#include "run/judged_run.hpp"
#include "run/shown_verdict.hpp"

namespace conclave {

namespace fs = std::filesystem;

namespace {

using SortedJson = nlohmann::json;

/// In the child: what the parent wants to know of a run.
std::string run_once(const fs::path& scenario, bool strict, Recording recording) {
  Overrides overrides;
  if (strict) overrides.set.emplace_back("strict=true");
  const std::optional<Expect> expect = load_expect(scenario);
  if (expect)
    for (const ExpectedValue& value : expect->values) recording.detail.cover(value.path);
  const Loaded loaded = load_scenario(scenario, overrides);
  if (!loaded.scenario) throw std::runtime_error(loaded.errors);
  const bool any_size = loaded.scenario->results.trace.value_or(TraceKept::always) == TraceKept::always;
  if (!any_size) recording.trace = Recording::Trace::small;
  const SortedJson result = run_scenario(*loaded.scenario, recording);
  std::string failed_checks, problems;
  std::map<std::string, CheckState> failed;
  for (const ShownFailure& check : shown_failures(result.at("checks"))) {
    failed.try_emplace(check.name, check.untested ? CheckState::vacuous : CheckState::violated);
    failed_checks += fmt::format("\n  {}: {}", check.name, check.text);
  }
  if (expect)
    for (const std::string& problem : unmet(*expect, result)) problems += "\n  " + problem;
  return json_line(SortedJson{{"verdict", result.at("verdict")},
                              {"fingerprint", result.at("fingerprint")},
                              {"decisions", result.at("decisions_fingerprint")},
                              {"failed", failed},
                              {"failed_checks", failed_checks},
                              {"unmet", problems}});
}

/// What a run gave, or why it gave nothing.
Trial read_trial(const JobResult& run, std::string_view which, Duration limit) {
  Trial trial{.wall_time_s = run.wall_time_s};
  if (run.timed_out) {
    trial.failure = fmt::format("the run {} was killed at the time limit of {}", which, rounded(limit));
  } else if (!run.crash.empty()) {
    trial.failure = fmt::format("the run {} failed: {}", which, indented(run.crash, 2));
  } else {
    const SortedJson result = parse_json<SortedJson>(run.output);
    trial.found = {result.at("verdict"), result.at("fingerprint"), result.at("decisions"),
                   result.at("failed").get<std::map<std::string, CheckState>>()};
    trial.failed_checks = result.at("failed_checks");
    trial.unmet = result.at("unmet");
  }
  return trial;
}

Trial compare_trials(const JobResult& with_trace, const JobResult& without, Duration limit) {
  Trial trial = read_trial(with_trace, "with a trace", limit);
  const Trial untraced = read_trial(without, "without a trace", limit);
  trial.wall_time_s += untraced.wall_time_s;
  if (!trial.found) return trial;
  if (!untraced.found) {
    trial.failure = untraced.failure;
  } else if (*trial.found != *untraced.found) {
    trial.failure = fmt::format("two runs differ\n  with a trace     {}\n  without a trace  {}", trial.found->text(),
                                untraced.found->text());
  }
  if (!trial.failure.empty()) trial.found.reset();
  return trial;
}

}  // namespace

std::string indented(std::string_view text, std::size_t columns) {
  std::string out;
  for (const char c : text) {
    out += c;
    if (c == '\n') out.append(columns, ' ');
  }
  return out;
}

bool run_trials(const std::vector<fs::path>& scenarios, bool strict, unsigned jobs, Duration limit,
                const std::function<void(const fs::path&, const Trial&)>& report) {
  const Scratch scratch;
  const auto job = [&](std::size_t number) {
    const fs::path& scenario = scenarios[number / 2];
    if (number % 2 == 1) return run_once(scenario, strict, {});
    // Compressed, because the trace of a large scenario is hundreds of megabytes.
    const Recording recording{scratch.path() / fmt::format("{}", number), Recording::Trace::compressed};
    std::string found = run_once(scenario, strict, recording);
    fs::remove_all(recording.folder);
    return found;
  };
  std::vector<std::optional<JobResult>> ended(2 * scenarios.size());
  std::size_t reported = 0;
  return run_jobs(ended.size(), {jobs, limit}, job, [&](JobResult&& result) {
    const std::size_t number = result.tag;
    ended[number] = std::move(result);
    for (; reported < scenarios.size() && ended[2 * reported] && ended[2 * reported + 1]; reported++)
      report(scenarios[reported], compare_trials(*ended[2 * reported], *ended[2 * reported + 1], limit));
  });
}

}  // namespace conclave
