#include "regression/swarm_runs.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/units.hpp"
#include "process/jobs.hpp"
#include "run/judged_run.hpp"

namespace conclave {

namespace {

/// The output of a child process has its warnings and notes, each between one of these marks and kAdviceEnd, and then
/// the finding.
constexpr char kWarningMark = 'w', kNoteMark = 'n', kAdviceEnd = '\0';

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
  std::ranges::replace(finding, kAdviceEnd, ' ');
  std::string output;
  const auto add = [&output](char mark, const std::vector<std::string>& texts) {
    for (const std::string& advice : texts) output += mark + advice + kAdviceEnd;
  };
  add(kWarningMark, loaded.scenario->warnings);
  add(kWarningMark, run.option_warnings());
  add(kNoteMark, loaded.scenario->notes);
  add(kNoteMark, run.option_notes());
  return output + finding;
}

/// Divides the output of a child process into the warnings, the notes and the finding.
void read_output(const std::string& output, SwarmRun& run) {
  std::size_t begin = 0;
  for (std::size_t end; (end = output.find(kAdviceEnd, begin)) != std::string::npos; begin = end + 1)
    (output[begin] == kNoteMark ? run.notes : run.warnings).push_back(output.substr(begin + 1, end - begin - 1));
  run.finding = output.substr(begin);
}

}  // namespace

void run_swarm(const SwarmOptions& options, const std::function<void(const SwarmRun&)>& report) {
  const auto file = [&](std::size_t number) { return options.files[number % options.files.size()]; };
  const auto seed = [&](std::size_t number) { return options.first + number / options.files.size(); };
  const auto job = [&](std::size_t number) {
    return output_of_run(file(number), {.set = options.set, .seed = seed(number), .swarm = true});
  };
  run_jobs(options.seeds * options.files.size(), {options.jobs, options.time_limit}, job, [&](JobResult&& run) {
    SwarmRun ended{file(run.tag), seed(run.tag), {}, run.wall_time_s};
    read_output(run.output, ended);
    if (run.timed_out) {
      ended.finding = fmt::format("takes too long: killed after {}\n", text(options.time_limit));
    } else if (!run.crash.empty()) {
      ended.finding = fmt::format("crashed: {}\n", run.crash);
    }
    report(ended);
  });
}

}  // namespace conclave
