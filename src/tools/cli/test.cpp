// conclave test [PATH…]: scenarios as regression tests. Each runs twice, with a trace and without, and both must give
// the verdict and the fingerprints that the folder's expected.txt holds, and what the scenario itself expects.

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <limits>
#include <nlohmann/json.hpp>

#include "core/text/json.hpp"
#include "core/text/wording.hpp"
#include "core/units.hpp"
#include "simulator/process/interrupt.hpp"
#include "simulator/run/results/files/output_guard.hpp"
#include "simulator/scenario/files/shipped.hpp"
#include "simulator/trace/output.hpp"
#include "tools/cli/commands.hpp"
#include "tools/cli/progress.hpp"
#include "tools/cli/style.hpp"
#include "tools/cli/verdict_counts.hpp"
#include "tools/regression/test_junit.hpp"
#include "tools/regression/test_suite.hpp"
#include "tools/regression/test_tap.hpp"
#include "tools/regression/test_trials.hpp"

namespace conclave {

namespace fs = std::filesystem;

namespace {

using Json = nlohmann::ordered_json;

struct TestCommand : SuiteOptions {
  std::vector<std::string> paths;
  std::vector<std::string> filters;
  bool list = false;
  bool quiet = false;
  bool verbose = false;
  bool tap = false;
  bool json = false;
  bool github = false;
  std::string junit;
  std::string written_tolerance;

  bool by_lines() const { return !tap && !json; }  ///< for people, as results come
};

/// The verdict of the scenario's run, unless a plain "pass" would contradict the failure of its test.
std::string case_verdict(const SuiteCase& each, const Expectation& found) {
  if (each.search && !each.search->failure.empty()) return "fail";
  if (each.test.failure.empty() || found.verdict != "pass") return found.verdict;
  std::vector<std::string> reported_before;
  const Expectations recorded = read_expectations(each.test.folder, reported_before);
  const auto record = recorded.find(each.test.name);
  const bool has_changed = record != recorded.end() && !record->second.is_met_by(found, false);
  if (has_changed) return "changed (its checks pass)";
  if (each.verdict && !each.verdict->missed_expectations().empty()) return "failed (an expectation is not met)";
  const bool has_no_reference = record == recorded.end() && each.verdict && each.verdict->expectations.empty();
  return has_no_reference ? "failed (no recorded result)" : "failed (see below)";
}

std::string case_result(const SuiteCase& each, const TestCommand& command) {
  if (const std::optional<std::uint64_t> first = command.first_seed)
    return command.seeds == 1 ? fmt::format("seed {}", *first)
                              : fmt::format("seeds {} to {}", *first, *first + command.seeds - 1);
  if (!each.found) return fmt::format("{:<38}", "no result");
  return fmt::format("{:<4}  {}", case_verdict(each, *each.found), each.found->fingerprint);
}

/// A line for a test, and what went wrong below it.
void print_case(const SuiteCase& each, const std::string& result, std::size_t width, const Style& style) {
  const TestCase& test = each.test;
  fmt::print("{} {:<{}}  {}  {:6.2f} s\n", test.failure.empty() ? style.green("✔") : style.red("✘"),
             (fs::path(test.folder) / test.name).string(), width, result, test.wall_time_s);
  if (!test.failure.empty()) fmt::print("    {}\n", indented(test.failure, 4));
  std::fflush(stdout);
}

/// The warnings that `expect` does not state, and the notes of a passing run. Those of several seeds are counted.
void print_case_advisories(const SuiteCase& each) {
  for (const std::string& warning : each.seeds.runs > 1 ? each.remarks : each.test.warnings)
    if (each.test.failure.find(warning) == std::string::npos) fmt::print("    warning: {}\n", warning);
  if (each.seeds.runs > 1) {
    VerdictTally shown = each.seeds;
    std::erase_if(shown.warnings, [&](const auto& counted_warning) {
      const auto repeats = [&](const std::string& text) { return text.starts_with(counted_warning.second.text); };
      return std::ranges::none_of(each.test.warnings, repeats);
    });
    return fmt::print("{}", counts_text(shown, "    "));
  }
  if (!each.verdict || each.verdict->status != RunStatus::passed) return;
  for (const RunAdvisory& advisory : each.verdict->advisories)
    if (advisory.level == AdvisoryLevel::note) fmt::print("    note: {}\n", advisory.text);
}

Json figure_changes_json(const std::vector<FigureChange>& figures) {
  const auto number = [](std::optional<double> value) { return value ? Json(*value) : Json(); };
  Json list = Json::array();
  for (const FigureChange& figure : figures)
    list.push_back({{"name", figure.name},
                    {"recorded", number(figure.before)},
                    {"found", number(figure.after)},
                    {"worse", figure.is_worse_by_more_than(0)},
                    {"noise", figure.noise.bound()}});
  return list;
}

Json test_search_json(const TestSearch& search) {
  Json json{{"passed", search.failure.empty()}, {"schedules", search.schedules > 0 ? Json(search.schedules) : Json()}};
  if (!search.check.empty()) json["check"] = search.check;
  if (!search.counterexample.empty()) json["counterexample"] = search.counterexample;
  for (const auto& [fault, reason] : search.not_tried) json["not_tried"][fault] = reason;
  return json;
}

Json failed_seeds_json(const std::vector<FailedSeed>& failed, const SeededScenario& scenario) {
  Json list = Json::array();
  for (const auto& [seed, verdict] : failed)
    list.push_back({{"seed", seed},
                    {"status", name_of(verdict.status)},
                    {"failed_checks", checks_json(verdict.failures())},
                    {"repeat", scenario.failing_command(seed, verdict)}});
  return list;
}

/// Throws UserError unless the text is a percentage, which may exceed 100%.
double read_tolerance(const std::string& written) {
  Factor percent;
  const std::size_t unit = written.ends_with(" %") ? 2 : 1;
  if (!written.ends_with('%') || parse(std::string_view(written).substr(0, written.size() - unit), percent))
    throw UserError(fmt::format("--tolerance: expected a percentage such as `10%`, found `{}`", written));
  return static_cast<double>(percent.millionths) / (100.0 * Factor::kOne);
}

std::uint64_t runs_without_result(const std::vector<SuiteCase>& cases) {
  std::uint64_t runs = 0;
  for (const SuiteCase& each : cases) runs += each.seeds.statuses.without_result();
  return runs;
}

void print_json(const SuiteResult& result, const ScenarioSelection& selection, bool strict) {
  const std::vector<SuiteCase>& cases = result.cases;
  Json list = Json::array();
  std::size_t failed = 0;
  for (const auto& [test, found, change, verdict, seeds, remarks, search, failed_seeds] : cases) {
    SeededScenario scenario{(fs::path(test.folder) / test.name).string()};
    if (strict) scenario.set.emplace_back("strict=true");
    Json entry{{"file", scenario.file}, {"passed", test.failure.empty()}};
    if (found) {
      entry["verdict"] = found->verdict;
      entry["fingerprint"] = found->fingerprint;
      entry["decisions_fingerprint"] = found->decisions;
    }
    if (verdict) {
      entry["status"] = name_of(verdict->status);
      entry["failed_checks"] = checks_json(verdict->failures());
      add_counts_json(seeds, scenario, entry);
    }
    entry["failed_seeds"] = failed_seeds_json(failed_seeds, scenario);
    if (!change.empty()) entry["change"] = change;
    entry["changed_figures"] = figure_changes_json(test.figures);
    if (search) entry["search"] = test_search_json(*search);
    entry["test_warnings"] = remarks;
    entry["wall_time_s"] = test.wall_time_s;
    if (!test.failure.empty()) entry["failure"] = test.failure, failed++;
    list.push_back(std::move(entry));
  }
  const Json all{{"passed", cases.size() - failed},
                 {"failed", failed},
                 {"without_result", runs_without_result(cases)},
                 {"not_run", result.not_run},
                 {"left_out", std::vector<std::string>(selection.left_out.begin(), selection.left_out.end())},
                 {"skipped", std::vector<std::string>(selection.skipped.begin(), selection.skipped.end())},
                 {"scenarios", std::move(list)}};
  fmt::print("{}\n", json_line(all));
}

/// Annotations go where GitHub reads them, the log; the summary into the file that it names.
void tell_github(const std::vector<TestCase>& cases) {
  fmt::print(stderr, "{}", github_annotations(cases));
  const char* summary = std::getenv("GITHUB_STEP_SUMMARY");
  if (summary && *summary) std::ofstream(summary, std::ios::app) << github_summary(cases);
}

/// Without a path, the shipped examples are tested only if the user has no scenario here, and are never updated.
std::vector<std::string> tested_paths(const TestCommand& command) {
  if (!command.paths.empty()) return command.paths;
  if (std::error_code missing; fs::is_directory("scenarios", missing)) return {"scenarios"};
  const fs::path examples = shipped_path("scenarios");
  if (command.update || examples.empty() || holds_scenarios(".", command.found)) return {"."};
  fmt::print(stderr, "conclave: note: this folder has no scenario, so the examples in {} are tested\n",
             examples.string());
  return {examples.string()};
}

ScenarioSelection selection_of(const TestCommand& command) {
  ScenarioSelection selection = select_scenarios(tested_paths(command), command.found);
  if (!command.filters.empty()) filter_scenarios(selection, command.filters);
  if (command.first_seed) leave_out_expected_failures(selection);
  return selection;
}

/// Returns what the last line says after the numbers of passed and failed tests.
std::string further_counts(const SuiteResult& result, const ScenarioSelection& selection) {
  std::string text;
  if (const std::uint64_t missing = runs_without_result(result.cases); missing > 0)
    text += fmt::format("; {} without a result", counted(missing, "run"));
  if (result.not_run > 0) text += fmt::format("; {} not run after the first failure", result.not_run);
  if (!selection.left_out.empty())
    text += fmt::format("; {} with an expected failure left out", selection.left_out.size());
  return text;
}

/// Runs everything. Throws UserError for the user's mistakes, and OutputError.
int run_tests(const TestCommand& command) {
  const Style style(colour_allowed(stdout));
  const ScenarioSelection selection = selection_of(command);
  check_output_of(selection.scenarios, {}, command.junit, "--junit");
  for (const fs::path& folder : selection.folders())
    check_output(command.junit, OutputKind::other, {folder / kExpectedFile, command.against}, "--junit");
  std::optional<Output> junit;
  if (!command.junit.empty()) junit.emplace(command.junit);  // now: it would be a pity to find out at the end

  for (const fs::path& file : selection.skipped)
    fmt::print(command.by_lines() ? stdout : stderr, "skipped {}: its keys are not those of a scenario\n",
               file.string());
  std::size_t width = 0;
  for (const fs::path& scenario : selection.scenarios) width = std::max(width, scenario.string().size());
  std::size_t done = 0;
  const std::optional<SuiteResult> result = run_suite(selection, command, [&](const SuiteCase& each) {
    done++;
    if (!command.by_lines() || (command.quiet && each.test.failure.empty())) return;
    print_case(each, case_result(each, command), width, style);
    if (command.verbose && each.verdict)
      for (const CheckVerdict& check : each.verdict->checks) fmt::print("    {}: {}\n", check.name, check.shown());
    if (each.seeds.runs > 1 && !command.first_seed) fmt::print("    ran with {} seeds\n", each.seeds.runs);
    if (each.search && each.search->failure.empty())
      fmt::print("    the search found nothing in {}\n", counted(each.search->schedules, "schedule"));
    print_case_advisories(each);
  });
  if (!result && command.update && done == selection.scenarios.size()) {
    fmt::print(stderr, "interrupted before all results were recorded\n");
    return kExitInterrupted;
  }
  if (!result) {
    fmt::print(stderr, "interrupted: {} of {} scenarios have no result\n", selection.scenarios.size() - done,
               selection.scenarios.size());
    return kExitInterrupted;
  }
  // After all lines, so that no change is lost among many scenarios.
  for (const SuiteCase& each : result->cases)
    if (!each.change.empty())
      fmt::print(command.by_lines() ? stdout : stderr, "! {}: {}\n",
                 (fs::path(each.test.folder) / each.test.name).string(), indented(each.change, 2));
  for (const fs::path& file : result->updated) fmt::print(command.json ? stderr : stdout, "wrote {}\n", file.string());
  std::vector<TestCase> cases;
  for (const SuiteCase& each : result->cases) cases.push_back(each.test);
  if (junit) junit->write(junit_xml("conclave test", cases)), junit->close();
  const auto failed = std::count_if(cases.begin(), cases.end(), [](const auto& test) { return !test.failure.empty(); });
  if (command.json)
    print_json(*result, selection, command.strict);
  else if (command.tap)
    fmt::print("{}", tap(cases));
  else
    fmt::print("{} passed, {} failed{}\n", cases.size() - static_cast<std::size_t>(failed), failed,
               further_counts(*result, selection));
  if (command.tap && !command.json && (result->not_run > 0 || !selection.left_out.empty()))
    fmt::print("# {} tested{}\n", cases.size(), further_counts(*result, selection));
  if (command.github) tell_github(cases);
  return failed == 0 ? kExitOk : kExitCheckFailed;
}

int list_tests(const TestCommand& command) {
  if (command.json || command.tap) throw UserError("`--list` prints one path on each line: omit `--json` and `--tap`");
  for (const fs::path& scenario : selection_of(command).scenarios) fmt::print("{}\n", scenario.string());
  return kExitOk;
}

/// Requires `--seed`. Throws UserError.
void check_fresh_seeds(const TestCommand& command) {
  if (command.update || command.tolerance || command.decisions || !command.against.empty())
    throw UserError("--seed uses no records: omit --update, --tolerance, --decisions and --against");
  if (command.seeds - 1 > std::numeric_limits<std::uint64_t>::max() - *command.first_seed)
    throw UserError(fmt::format("there are no {} seeds from {} on", command.seeds, *command.first_seed));
}

int execute(const TestCommand& command) {
  if (perform_requested_run(command)) return kExitOk;

  if (command.quiet && command.verbose) throw UserError("give either `--quiet` or `--verbose`");
  if (command.first_seed) check_fresh_seeds(command);
  if (command.list) return list_tests(command);

  const char* ci = std::getenv("CI");
  if (command.update && ci && std::string_view(ci) == "true")
    throw UserError("--update is refused where CI=true: expectations are changed by people, and committed");
  if (command.json && command.tap) fmt::print(stderr, "conclave: warning: --tap has no effect with --json\n");
  if (command.update && (command.decisions || !command.against.empty()))
    fmt::print(stderr, "conclave: warning: --decisions and --against have no effect with --update\n");
  if (command.against.find('/') != std::string::npos && !fs::exists(command.against))
    fmt::print(stderr, "conclave: warning: --against: there is no program {}\n", command.against);
  hear_interrupts();
  return run_tests(command);
}

}  // namespace

void add_test(const Command& app) {
  auto command = std::make_shared<TestCommand>();
  const Command test = app.add("test", "run scenarios as regression tests against their expected.txt");
  test.option("PATH", command->paths,
              "scenarios, or folders of scenarios (default: scenarios, or else the current folder)")
      .shipped();
  test.changes("-k,--filter", command->filters, "test only scenarios whose path contains this text; can be repeated")
      .of("TEXT");
  test.flag("-x,--fail-fast", command->fail_fast, "stop after the first scenario that fails");
  test.flag("--list", command->list, "print the selected scenarios without running them");
  test.flag("-q,--quiet", command->quiet, "print only the failures and the last line");
  test.flag("-v,--verbose", command->verbose, "print the checks of each scenario too");
  test.flag("--update", command->update,
            "record the current results in expected.txt, except failures that `expect` does not state");
  test.flag("--decisions", command->decisions, "compare only verdicts and decisions, not their timing");
  test.option("--tolerance", command->written_tolerance,
              "accept a new fingerprint if the checks hold and no main figure is worse by more than this, as in 10%, "
              "and by more than the noise of --seeds")
      .of("SHARE");
  test.flag("--strict", command->strict, "fail on any warning that `expect` does not state");
  test.option("--seeds", command->seeds, "require the verdict and `expect` on N consecutive seeds (default: 1)")
      .between(1, 100'000);
  test.seed(command->first_seed,
            "run the seeds from N instead, without records, searches or scenarios that expect a failure");
  test.option("--against", command->against, "another build of conclave, run to find the first event that differs")
      .of("PROGRAM");
  test.flag("--json", command->json, "print one JSON object");
  test.flag("--tap", command->tap, "print the results as TAP 13");
  test.flag("--github", command->github, "write GitHub annotations and a summary (default if GITHUB_ACTIONS=true)");
  test.option("--junit", command->junit, "also write the results to this file as JUnit XML").of("FILE");
  test.option("--found", command->found,
              "where the searches of the section `explore` save counterexamples (default: results/found)")
      .of("FOLDER");
  test.jobs(command->jobs);
  test.time_limit(command->time_limit);
  test.examples(R"(conclave test --update tests/               record the expected results
conclave test tests/ --junit junit.xml      compare with them, for example in CI
conclave test --strict --tolerance 10%      accept changes that make nothing much worse
conclave test --seed 1000 --seeds 100       try fresh seeds, for example every night)");
  test.runs([command] {
    const char* actions = std::getenv("GITHUB_ACTIONS");
    if (actions && std::string_view(actions) == "true") command->github = true;
    if (!command->written_tolerance.empty()) command->tolerance = read_tolerance(command->written_tolerance);
    const Progress clock(std::chrono::seconds(1));
    command->elapsed_s = [&clock] { return clock.seconds(); };
    return execute(*command);
  });
}

}  // namespace conclave
