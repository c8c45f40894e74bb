#include "regression/swarm_runs.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/units.hpp"
#include "process/jobs.hpp"
#include "run/judged_run.hpp"

namespace conclave {

namespace {

/// Ends each warning in the output of a child process. The finding follows the warnings.
constexpr char kWarningEnd = '\0';

/// Runs in the child process.
std::string output_of_run(const std::string& file, const Overrides& overrides) {
  const Loaded loaded = load_scenario(file, overrides);
  if (!loaded.scenario) return "the scenario is refused:\n" + loaded.errors;
  Run run(*loaded.scenario);
  const Report report = judge_run(*loaded.scenario, run);
  std::string finding;
  for (const CheckResult& check : report.checks)
    if (!check.verdict.holds) finding += fmt::format("{}: {}\n", check.name, check.verdict.detail);
  if (!finding.empty())
    for (const std::string& fault : loaded.scenario->drawn) finding += fmt::format("drawn: {}\n", fault);
  std::ranges::replace(finding, kWarningEnd, ' ');
  std::string output;
  for (const std::string& warning : loaded.scenario->warnings) output += warning + kWarningEnd;
  for (const std::string& warning : run.option_warnings()) output += warning + kWarningEnd;
  return output + finding;
}

/// Removes the warnings from the output.
std::vector<std::string> take_warnings(std::string& output) {
  std::vector<std::string> warnings;
  std::size_t begin = 0;
  for (std::size_t end; (end = output.find(kWarningEnd, begin)) != std::string::npos; begin = end + 1)
    warnings.push_back(output.substr(begin, end - begin));
  output.erase(0, begin);
  return warnings;
}

}  // namespace

void run_swarm(const SwarmOptions& options, const std::function<void(const SwarmRun&)>& report) {
  const auto file = [&](std::size_t number) { return options.files[number % options.files.size()]; };
  const auto seed = [&](std::size_t number) { return options.first + number / options.files.size(); };
  const auto job = [&](std::size_t number) {
    return output_of_run(file(number), {.set = options.set, .seed = seed(number), .swarm = true});
  };
  run_jobs(options.seeds * options.files.size(), {options.jobs, options.time_limit}, job, [&](JobResult&& run) {
    std::string finding = std::move(run.output);
    std::vector<std::string> warnings = take_warnings(finding);
    if (run.timed_out) {
      finding = fmt::format("takes too long: killed after {}\n", text(options.time_limit));
    } else if (!run.crash.empty()) {
      finding = fmt::format("crashed: {}\n", run.crash);
    }
    report({file(run.tag), seed(run.tag), std::move(finding), run.wall_time_s, std::move(warnings)});
  });
}

}  // namespace conclave
