#include "regression/swarm_runs.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "core/json.hpp"
#include "core/units.hpp"
#include "run/fault_coverage.hpp"
#include "run/judged_run.hpp"
#include "run/pooled_runs.hpp"
#include "run/shown_verdict.hpp"

namespace conclave {

namespace {

/// The output of a child process has its warnings and notes as JSON, this mark, and then the finding.
constexpr char kAdviceEnd = '\0';

/// Runs in the child process.
std::string output_of_run(const std::string& file, const Overrides& overrides) {
  const Loaded loaded = admit_to_process(load_scenario(file, overrides));
  if (!loaded.scenario) return "the scenario is refused:\n" + loaded.errors;
  Run run(*loaded.scenario);
  const Report report = judge_run(*loaded.scenario, run);
  std::string finding;
  for (const CheckResult& check : report.checks)
    if (check.violated())
      finding += fmt::format("{}: {}\n", check.name, shown_verdict(check.name, check.verdict.detail));
  for (const CheckResult& check : report.checks)
    if (!check.verdict.holds && !check.violated())
      finding += fmt::format("{}: {}\n", check.name, shown_untested(check.name, check.verdict.detail));
  if (!finding.empty())
    for (const std::string& fault : loaded.scenario->drawn) finding += fmt::format("drawn: {}\n", fault);
  std::ranges::replace(finding, kAdviceEnd, ' ');
  Advisories all{report.warnings, loaded.scenario->notes};
  // Random faults often miss, and often cost some work.
  std::erase_if(all.warnings, [](const Advisory& each) {
    return each.kind == kIdleBehaviour || each.kind == kIdleLinkFault || each.kind == "incomplete_work";
  });
  all.notes.insert(all.notes.end(), run.option_notes().begin(), run.option_notes().end());
  return json_line(advisories_json(all.warnings, all.notes)) + kAdviceEnd + finding;
}

/// Divides the output of a child process into the warnings, the notes and the finding.
void read_output(const std::string& output, SwarmRun& run) {
  const std::size_t end = output.find(kAdviceEnd);
  run.finding = output.substr(end + 1);
  if (end == std::string::npos) return;
  const auto advisories = parse_json<nlohmann::ordered_json>(std::string_view(output).substr(0, end));
  std::vector<std::string> warnings, notes;
  for (const auto& advisory : advisories)
    (advisory.at("level") == "note" ? notes : warnings).push_back(advisory.at("text"));
  run.warnings = advisory_topics(warnings, advisories);
  run.notes = advisory_topics(notes, advisories);
}

}  // namespace

void run_swarm(const SwarmOptions& options, const std::function<void(const SwarmRun&)>& report) {
  const auto file = [&](std::size_t number) { return options.files[number % options.files.size()]; };
  const auto seed = [&](std::size_t number) { return options.first + number / options.files.size(); };
  const auto job = [&](std::size_t number) {
    return output_of_run(file(number), {.set = options.set, .seed = seed(number), .swarm = true});
  };
  const std::size_t count = options.seeds * options.files.size();
  run_in_pool(count, options.jobs, pooled_runs(job, options.time_limit), [&](Workers::Ended&& run) {
    SwarmRun ended{file(run.tag), seed(run.tag), {}, run.wall_time_s};
    read_output(run.output, ended);
    if (run.timed_out) {
      ended.finding = fmt::format("takes too long: killed after {}\n", text(options.time_limit));
    } else if (!run.crash.empty()) {
      ended.finding = fmt::format("crashed: {}\n", run.crash);
    } else if (run.output.empty()) {
      ended.finding = "crashed: it ended without a result\n";
    }
    report(ended);
  });
}

}  // namespace conclave
