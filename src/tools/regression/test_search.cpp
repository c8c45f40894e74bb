#include "tools/regression/test_search.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>

#include "core/text/join_text.hpp"
#include "core/text/wording.hpp"
#include "simulator/process/child.hpp"
#include "simulator/process/shell_word.hpp"
#include "simulator/run/trials/trial.hpp"
#include "simulator/scenario/document/yaml.hpp"
#include "simulator/scenario/files/folder_entries.hpp"
#include "simulator/trace/output.hpp"
#include "tools/explorer/execution/survey.hpp"
#include "tools/explorer/exploration.hpp"
#include "tools/explorer/shrinking/counterexample_file.hpp"
#include "tools/regression/test_suite.hpp"

namespace conclave {

namespace fs = std::filesystem;

namespace {

/// Repeats the scenario's path below the folder, so that scenarios of one name do not share a file.
fs::path counterexample_path(const fs::path& scenario, fs::path folder) {
  for (const fs::path& part : fs::absolute(scenario).lexically_normal().lexically_relative(fs::current_path()))
    folder /= part == ".." ? fs::path("_") : part;
  return folder;
}

/// A free name beside the scenario.
fs::path kept_path(const fs::path& scenario) {
  for (unsigned number = 1;; number++)
    if (fs::path path = scenario.parent_path() / fmt::format("bug_{}_{}.yaml", number, scenario.stem().string());
        !fs::exists(path))
      return path;
}

std::string violation_text(const ExplorationResult& result, const ExplorationOptions& request) {
  constexpr std::size_t kFaultsShownMost = 12;  // hundreds can remain if the shrinking reaches its limit
  const Finding& found = *result.found;
  std::string text = found.origin ? fmt::format("the search violates `{}` after {}", found.check,
                                                counted(result.state.schedules, "schedule"))
                                  : fmt::format("the scenario violates `{}` before its search", found.check);
  text += "\n  " + indented(CheckVerdict{found.check, found.detail}.text(), 2);

  const std::vector<Value> faults = faults_in(found.document);
  for (std::size_t i = 0; i < std::min(faults.size(), kFaultsShownMost); i++) {
    text += "\n  " + flow_text(faults[i]);
    if (i < found.causes.size()) text += "\n    " + join_text(found.causes[i], "\n    ");
  }
  if (faults.size() > kFaultsShownMost)
    text += fmt::format("\n  and {} in the counterexample", counted(faults.size() - kFaultsShownMost, "more fault"));
  if (!faults.empty() && found.causes.empty()) text += fmt::format("\n  {}", kNotExplained);
  return fmt::format("{}\nkeep it as a test: {} shrink {} --regression --out {}", text, program_name(),
                     shell_word(found.file), shell_word(kept_path(request.file).native()));
}

bool has_tried_faults(BySearchedFault<std::uint64_t> tried) {
  tried[index(SearchedFault::late_requests)] = 0;
  return std::ranges::max(tried) > 0;
}

TestSearch judge_search(const ExplorationResult& result, const ExplorationOptions& request) {
  TestSearch search{.schedules = result.state.schedules, .warnings = result.warnings};
  if (result.found) {
    search.failure = violation_text(result, request);
    search.check = result.found->check;
    search.counterexample = result.found->file;
    return search;
  }

  search.not_tried = faults_not_tried(result.adversary, result.state);
  if (!has_tried_faults(result.state.tried)) {
    search.failure = "the search tried no fault; allow more `schedules`, or more kinds of faults";
  } else if (request.strict && !result.warnings.empty()) {
    search.failure = "the search is strict, and has warnings\n  " + join_text(result.warnings, "\n  ");
  }
  return search;
}

/// Runs in the child process, whose own standard error is captured. `console` is that of the command.
TestSearch run_stated_search(const fs::path& scenario, const SuiteOptions& options, int console) {
  try {
    ExplorationOptions request = stated_exploration(scenario, {}).value();
    request.jobs = options.jobs;
    request.out = counterexample_path(scenario, options.found);
    request.regression = request.as_test = request.has_default_name = true;

    // `--strict` adds the checks of a strict search. It does not fail on the warnings about its depth, because a sound
    // protocol can have those, and `expect` cannot state them.
    ExplorationOptions checked = request;
    checked.strict = request.strict || options.strict;
    const auto show_violation = [&](const FirstViolation& violation) {
      write_all(console, fmt::format("{}: {}", scenario.string(), first_violation_text(violation)));
    };
    const std::optional<ExplorationResult> result =
        explore(checked, {options.elapsed_s, [](std::uint64_t) {}, show_violation});
    return result ? judge_search(*result, request) : TestSearch{.failure = "the search was interrupted"};
  } catch (const SavedCrash& crash) {
    return {.failure = indented(crash.what(), 2), .counterexample = crash.file};
  } catch (const OutputError& error) {
    return {.failure = fmt::format("the search cannot save a counterexample; name another folder with --found\n  {}",
                                   error.what())};
  } catch (const UserError& error) {
    return {.failure = "the scenario cannot be searched\n  " + indented(error.what(), 2)};
  }
}

}  // namespace

bool asks_for_search(const fs::path& scenario) try {
  return explore_in(overridden_document(scenario, {})).has_value();
} catch (const InputError&) {  // its run reports that
  return false;
}

TestSearch search_as_test(const fs::path& scenario, const SuiteOptions& options) {
  const int console = ::fcntl(STDERR_FILENO, F_DUPFD_CLOEXEC, 0);
  const auto job = [&] { return to_transferred(run_stated_search(scenario, options, console)); };
  const std::optional<JobResult> ended = run_job(job, {.on_interrupt = OnInterrupt::forward});
  ::close(console);
  if (!ended) return {.failure = "the search was interrupted"};

  TestSearch search;
  if (!read_transferred(ended->output, search))
    search = {.failure = "the search gave no result: " + indented(missing_verdict(*ended).reason, 2)};
  search.wall_time_s = ended->wall_time_s;
  if (search.failure.empty()) return search;

  const std::string command = search.counterexample.empty() ? fmt::format("explore {}{}", shell_word(scenario.native()),
                                                                          options.strict ? " --strict" : "")
                                                            : "run " + shell_word(search.counterexample);
  search.failure += fmt::format("\nreproduce: {} {}", program_name(), command);
  return search;
}

}  // namespace conclave
