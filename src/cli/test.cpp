// conclave test [PATH…]: scenarios as regression tests. Each runs twice, with a trace and without, and both must give
// the verdict and the fingerprints that the folder's expected.txt holds, and what the scenario itself expects.

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <map>
#include <nlohmann/json.hpp>
#include <stdexcept>
#include <thread>

#include "cli/commands.hpp"
#include "cli/style.hpp"
#include "core/json.hpp"
#include "core/units.hpp"
#include "process/interrupt.hpp"
#include "process/shell_word.hpp"
#include "regression/test_difference.hpp"
#include "regression/test_expectations.hpp"
#include "regression/test_junit.hpp"
#include "regression/test_selection.hpp"
#include "regression/test_tap.hpp"
#include "regression/test_trials.hpp"
#include "scenario/expect.hpp"
#include "scenario/shipped.hpp"
#include "trace/output.hpp"

namespace conclave {

namespace fs = std::filesystem;

namespace {

using Json = nlohmann::ordered_json;

struct TestCommand {
  std::vector<std::string> paths{or_shipped("scenarios").string()};
  bool update = false;
  bool decisions = false;
  bool tap = false;
  bool json = false;
  bool github = false;
  std::string against;
  std::string junit;
  unsigned jobs = 1;
  Duration time_limit = std::chrono::minutes(5);  ///< of each run

  bool by_lines() const { return !tap && !json; }  ///< for people, as results come
};

struct Folder {
  Expectations expected;
  Expectations found;
};

std::string judge(const fs::path& scenario, const Trial& trial, const Expectations& expectations,
                  const TestCommand& command) {
  const std::string repeat = fmt::format("\nrepeat: {} run {}", program_name(), shell_word(scenario.native()));
  if (!trial.found) return trial.failure + repeat;
  if (!trial.unmet.empty())
    return fmt::format("the scenario expects something else{}{}{}", trial.unmet, trial.failed_checks, repeat);
  if (command.update) return {};
  const std::string hint =
      fmt::format("\nif this is meant: {} test --update {}", program_name(), shell_word(scenario.native()));
  const auto expected = expectations.find(scenario.filename());
  // A new folder: what its scenarios expect of themselves is all that there is to be met.
  if (expectations.empty() && load_expect(scenario)) return {};
  if (expected == expectations.end())
    return fmt::format("{} does not mention it{}{}", (scenario.parent_path() / kExpectedFile).string(), hint, repeat);
  const Expectation& wanted = expected->second;
  if (wanted.is_met_by(*trial.found, command.decisions)) return {};
  const std::string parting = first_difference(scenario, wanted.fingerprint, command.against, command.time_limit);
  const bool same = !wanted.decisions.empty() && wanted.is_met_by(*trial.found, true);
  return fmt::format("the result is not the expected one{}\n  expected  {}\n  found     {}{}{}{}{}",
                     same ? ", though all decisions are: when or how they are taken has changed" : "", wanted.text(),
                     trial.found->text(), trial.failed_checks, parting, hint, repeat);
}

/// A line for a test, and what went wrong below it.
void print_case(const TestCase& test, const std::optional<Expectation>& found, std::size_t width, const Style& style) {
  const std::string result =
      found ? fmt::format("{:<4}  {}", found->verdict, found->fingerprint) : fmt::format("{:<38}", "no result");
  fmt::print("{} {:<{}}  {}  {:6.2f} s\n", test.failure.empty() ? style.green("✔") : style.red("✘"),
             (fs::path(test.folder) / test.name).string(), width, result, test.wall_time_s);
  if (!test.failure.empty()) fmt::print("    {}\n", indented(test.failure, 4));
  std::fflush(stdout);
}

void print_json(const std::vector<TestCase>& cases, const std::map<fs::path, Folder>& folders) {
  Json list = Json::array();
  std::size_t failed = 0;
  for (const TestCase& test : cases) {
    Json entry{{"file", (fs::path(test.folder) / test.name).string()}, {"passed", test.failure.empty()}};
    const Expectations& found = folders.at(test.folder).found;
    if (const auto result = found.find(test.name); result != found.end()) {
      entry["verdict"] = result->second.verdict;
      entry["fingerprint"] = result->second.fingerprint;
      entry["decisions_fingerprint"] = result->second.decisions;
    }
    entry["wall_time_s"] = test.wall_time_s;
    if (!test.failure.empty()) entry["failure"] = test.failure, failed++;
    list.push_back(std::move(entry));
  }
  const Json all{{"passed", cases.size() - failed}, {"failed", failed}, {"scenarios", std::move(list)}};
  fmt::print("{}\n", json_line(all));
}

/// Expectations of scenarios that are not there, which --update forgets.
std::vector<TestCase> stale(const std::map<fs::path, Folder>& folders, const ScenarioSelection& selection) {
  std::vector<TestCase> cases;
  for (const fs::path& path : selection.searched) {
    for (const auto& [name, expectation] : folders.at(path).expected) {
      if (selection.has(path / name)) continue;
      cases.push_back(
          {.folder = path.string(),
           .name = name,
           .failure = fmt::format("{} expects it, but there is no such scenario\nif this is meant: {} "
                                  "test --update {}",
                                  (path / kExpectedFile).string(), program_name(), shell_word(path.native()))});
    }
  }
  return cases;
}

std::map<fs::path, Folder> read_folders(const ScenarioSelection& selection, bool update) {
  std::map<fs::path, Folder> folders;
  std::vector<std::string> problems;
  for (const fs::path& folder : selection.folders()) folders[folder].expected = read_expectations(folder, problems);
  if (!problems.empty() && !update) throw UserError(fmt::format("{}", fmt::join(problems, "\n")));
  return folders;
}

/// Keeps what is known of scenarios that gave no result, and of those that were not selected.
void write_folders(const std::map<fs::path, Folder>& folders, const ScenarioSelection& selection, std::FILE* log) {
  for (const auto& [path, folder] : folders) {
    Expectations expectations = folder.expected;
    if (selection.searched.contains(path))
      std::erase_if(expectations, [&, &path = path](const auto& entry) { return !selection.has(path / entry.first); });
    for (const auto& [name, found] : folder.found) expectations[name] = found;
    const bool needed = !expectations.empty() || fs::exists(path / kExpectedFile);
    if (needed && write_expectations(path, expectations))
      fmt::print(log, "wrote {}\n", (path / kExpectedFile).string());
  }
}

/// Annotations go where GitHub reads them, the log; the summary into the file that it names.
void tell_github(const std::vector<TestCase>& cases) {
  fmt::print(stderr, "{}", github_annotations(cases));
  const char* summary = std::getenv("GITHUB_STEP_SUMMARY");
  if (summary && *summary) std::ofstream(summary, std::ios::app) << github_summary(cases);
}

/// Runs everything. Throws UserError for the user's mistakes, and OutputError.
int run_tests(const TestCommand& command) {
  const Style style(colour_allowed(stdout));
  const ScenarioSelection selection = select_scenarios(command.paths);
  std::map<fs::path, Folder> folders = read_folders(selection, command.update);
  std::optional<Output> junit;
  if (!command.junit.empty()) junit.emplace(command.junit);  // now: it would be a pity to find out at the end

  std::size_t width = 0;
  for (const fs::path& scenario : selection.scenarios) width = std::max(width, scenario.string().size());
  std::vector<TestCase> cases;
  Trials trials(selection.scenarios, command.jobs, command.time_limit);
  for (const fs::path& scenario : selection.scenarios) {
    const std::optional<Trial> trial = trials.next();
    if (!trial) return kExitInterrupted;
    Folder& folder = folders.at(scenario.parent_path());
    if (trial->found) folder.found[scenario.filename()] = *trial->found;
    cases.push_back({.folder = scenario.parent_path().string(),
                     .name = scenario.filename().string(),
                     .wall_time_s = trial->wall_time_s,
                     .failure = judge(scenario, *trial, folder.expected, command)});
    if (command.by_lines()) print_case(cases.back(), trial->found, width, style);
  }
  if (command.update) {
    write_folders(folders, selection, command.json ? stderr : stdout);
  } else {
    for (TestCase& test : stale(folders, selection)) {
      if (command.by_lines()) print_case(test, std::nullopt, width, style);
      cases.push_back(std::move(test));
    }
  }
  if (junit) junit->write(junit_xml("conclave test", cases)), junit->close();
  const auto failed = std::count_if(cases.begin(), cases.end(), [](const auto& test) { return !test.failure.empty(); });
  if (command.json)
    print_json(cases, folders);
  else if (command.tap)
    fmt::print("{}", tap(cases));
  else
    fmt::print("{} passed, {} failed\n", cases.size() - static_cast<std::size_t>(failed), failed);
  if (command.github) tell_github(cases);
  return failed == 0 ? kExitOk : kExitCheckFailed;
}

int execute(const TestCommand& command) {
  const char* ci = std::getenv("CI");
  if (command.update && ci && std::string_view(ci) == "true")
    throw UserError("--update is refused where CI=true: expectations are changed by people, and committed");
  hear_interrupts();
  return run_tests(command);
}

}  // namespace

void add_test(const Command& app) {
  auto command = std::make_shared<TestCommand>();
  const Command test = app.add("test", "run scenarios as regression tests against their expected.txt");
  test.option("PATH", command->paths, "scenarios, or folders of them (default: scenarios)").shipped();
  test.flag("--update", command->update, "take what is found for what is expected");
  test.flag("--decisions", command->decisions, "compare verdicts and decisions only, not when they are taken");
  test.option("--against", command->against, "another build of conclave, whose runs show the first event that differs")
      .of("PROGRAM");
  test.flag("--json", command->json, "print one JSON object");
  test.flag("--tap", command->tap, "print the results as TAP 13");
  test.flag("--github", command->github, "annotations and a summary for GitHub (default where GITHUB_ACTIONS=true)");
  test.option("--junit", command->junit, "write the results to this file as JUnit XML too");
  test.jobs(command->jobs);
  test.time_limit(command->time_limit);
  test.runs([command] {
    const char* actions = std::getenv("GITHUB_ACTIONS");
    if (actions && std::string_view(actions) == "true") command->github = true;
    return execute(*command);
  });
}

}  // namespace conclave
