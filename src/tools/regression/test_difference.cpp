#include "tools/regression/test_difference.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <fstream>
#include <nlohmann/json.hpp>
#include <stdexcept>

#include "core/text/json.hpp"
#include "simulator/process/jobs.hpp"
#include "simulator/process/scratch.hpp"
#include "simulator/process/shell_word.hpp"
#include "simulator/run/trials/trial.hpp"
#include "simulator/trace/parting.hpp"
#include "simulator/trace/results/run_folder.hpp"
#include "tools/regression/test_trials.hpp"

namespace conclave {

namespace fs = std::filesystem;

namespace {

/// A recorded run of the scenario with that fingerprint; empty if there is none.
fs::path recorded_run(const fs::path& scenario, const std::string& fingerprint) {
  std::error_code failed;
  for (const fs::directory_entry& entry : fs::directory_iterator("results", failed)) {
    if (!entry.path().filename().string().starts_with(scenario.stem().string() + "-")) continue;
    std::ifstream stream(entry.path() / kVerdictFile);
    const nlohmann::json verdict = parse_json<nlohmann::json>(stream, BadJson::discarded);
    if (verdict.is_object() && verdict.value("fingerprint", "") == fingerprint) return entry.path();
  }
  return {};
}

std::string side(const char* when, const PartingSide& side) {
  if (const TraceEvent* fault = side.fault()) return fmt::format("\n  {}  {}", when, describe(*fault, side.roster));
  return fmt::format("\n  {}  {}", when, side.event ? describe(*side.event, side.roster) : "the run has ended");
}

/// Another build runs the present files, so it cannot show what an edit of them has changed.
std::string work_tree_advice(const fs::path& scenario) {
  return fmt::format(
      "\nthe first event that differs: {} diff EARLIER {}, where EARLIER is this file in a work tree of the commit "
      "that "
      "recorded expected.txt",
      program_name(), shell_word(scenario.native()));
}

}  // namespace

std::string first_difference(const fs::path& scenario, const std::string& expected_fingerprint,
                             const std::string& program, Duration limit) {
  fs::path then = program.empty() ? recorded_run(scenario, expected_fingerprint) : fs::path();
  if (program.empty() && then.empty() && needs_python(scenario)) return work_tree_advice(scenario);
  if (program.empty() && then.empty())
    return fmt::format(
        "\nthe first event that differs: {} test --against PROGRAM {}, where PROGRAM is the build that "
        "recorded expected.txt",
        program_name(), shell_word(scenario.native()));

  const Scratch scratch;
  const fs::path now = scratch.path() / "now";
  const bool run_other = then.empty();
  if (run_other) then = scratch.path() / "then";
  const auto job = [&](std::size_t number) {
    if (number == 1) {
      ::execlp(program.c_str(), program.c_str(), "run", scenario.c_str(), "--compress", "--out", then.c_str(), nullptr);
      throw std::runtime_error(std::strerror(errno));
    }
    const Recording recording{now, Recording::Trace::compressed};
    const RunVerdict verdict = run_trial(load_scenario(scenario), {.request = {.recording = recording}});
    if (!verdict.has_result()) throw std::runtime_error(verdict.reason);
    return std::string();
  };

  std::string problem;
  const bool complete = run_jobs(run_other ? 2 : 1, {2, limit}, job, [&](JobResult&& run) {
    if (!is_run_folder(run.tag == 0 ? now : then)) problem = run.timed_out ? "it takes too long" : run.crash;
  });
  if (!complete) problem = "interrupted";
  if (!problem.empty()) return fmt::format("\nthe runs cannot be compared: {}", problem);

  try {
    const std::optional<Parting> parting = compare_runs(then, now).parting;
    if (!parting && program.empty()) return fmt::format("\n{} gives the same events", then.string());
    if (!parting) return fmt::format("\n{} gives the same events{}", program, work_tree_advice(scenario));
    return fmt::format("\nthe first event that differs is number {}{}{}", parting->number, side("then", parting->a),
                       side("now ", parting->b));
  } catch (const std::exception& error) {
    return fmt::format("\nthe runs cannot be compared: {}", error.what());
  }
}

}  // namespace conclave
