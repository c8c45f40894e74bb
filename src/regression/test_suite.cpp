#include "regression/test_suite.hpp"

#include <fmt/format.h>

#include <map>

#include "core/join_text.hpp"
#include "core/user_error.hpp"
#include "process/shell_word.hpp"
#include "regression/test_difference.hpp"
#include "regression/test_trials.hpp"
#include "regression/variation_search.hpp"
#include "regression/verdict_change.hpp"
#include "scenario/expectations/expect.hpp"

namespace conclave {

namespace fs = std::filesystem;

namespace {

struct Folder {
  Expectations expected;
  Expectations found;
};

struct TrialJudgement {
  std::string failure{};
  std::string change{};
  bool recordable = false;
};

std::string command_line(std::string_view label, std::string_view name, const fs::path& scenario, bool strict) {
  return fmt::format("\n{}: {} {} {}{}", label, program_name(), name, shell_word(scenario.native()),
                     strict ? " --strict" : "");
}

/// Each line begins with a line end, as in the next function.
std::string failed_check_lines(const RunVerdict& verdict) {
  std::string lines;
  for (const CheckVerdict& check : verdict.failures()) lines += fmt::format("\n  {}: {}", check.name, check.shown());
  return lines;
}

std::string missed_expectation_lines(const RunVerdict& verdict) {
  std::string lines;
  for (const ExpectationResult& expectation : verdict.expectations)
    for (const std::string& problem : expectation.problems) lines += "\n  " + problem;
  return lines;
}

/// Fingerprints are recorded for one seed. Each other seed must have a result, meet `expect`, and fail no check that
/// the scenario's own seed passes, unless `expect` allows it. Returns the failure, or nothing.
std::string judge_further_seeds(const fs::path& scenario, const Trial& trial, bool strict) {
  if (trial.further_seeds.empty() || !trial.failure.empty()) return {};
  const Expectation own = recorded_form(trial.verdict);
  const std::optional<Expect> expect = load_expect(scenario);
  std::uint64_t failed = 0, seed = trial.verdict.seed;
  std::string first;
  for (const RunVerdict& verdict : trial.further_seeds) {
    seed++;
    const std::string problems = verdict.has_result()
                                     ? missed_expectation_lines(verdict)
                                     : fmt::format("\n  {}: {}", name_of(verdict.status), indented(verdict.reason, 2));
    if (problems.empty() && !VerdictChange(&own, recorded_form(verdict), expect).is_regression()) continue;
    if (failed++ == 0)
      first = fmt::format("first with seed {}{}{}{} --seed {}", seed, problems, failed_check_lines(verdict),
                          command_line("reproduce", "run", scenario, strict), seed);
  }
  return failed == 0 ? "" : fmt::format("{} of {} further seeds fail, {}", failed, trial.further_seeds.size(), first);
}

TrialJudgement judge(const fs::path& scenario, const Trial& trial, const Expectations& expectations,
                     const SuiteOptions& options) {
  const auto command = [&](std::string_view label, std::string_view name) {
    return command_line(label, name, scenario, options.strict);
  };
  const std::string repeat = command("reproduce", "run");
  if (!trial.failure.empty()) return {trial.failure + repeat};
  const Expectation found = recorded_form(trial.verdict);
  const std::string failed_checks = failed_check_lines(trial.verdict);
  const auto entry = expectations.find(scenario.filename());
  const Expectation* wanted = entry == expectations.end() ? nullptr : &entry->second;
  const std::optional<Expect> expect = load_expect(scenario);
  const VerdictChange change(wanted, found, expect);
  if (std::string missed = missed_expectation_lines(trial.verdict); !missed.empty()) {
    if (expect && !expect->because.empty()) missed += "\n  what it should show: " + expect->because;
    return {.failure = "the scenario expects something else" + missed + failed_checks + command("reproduce", "test"),
            .recordable = !wanted || (change.text().empty() && !change.is_unknown())};
  }
  const std::string regression = failed_checks + change.how_to_accept() + repeat;
  if (options.update) {
    if (wanted && change.is_regression()) return {"not recorded: " + change.text() + regression};
    std::string what = change.text();
    if (!found.failed.empty() && (!wanted || change.is_unknown()))
      what = wanted ? "its failed checks are recorded for the first time" : "new, and recorded as failing";
    return {.change = what.empty() ? "" : what + failed_checks, .recordable = true};
  }
  const std::string hint = command("if this is intended", "test --update");
  // A new folder: what its scenarios expect of themselves is all that there is to be met.
  if (expectations.empty() && expect)
    return {change.is_regression() ? "a check fails, and `expect` does not say so" + regression : ""};
  if (!wanted)
    return {fmt::format("{} does not mention it{}{}{}", (scenario.parent_path() / kExpectedFile).string(),
                        failed_checks, hint, repeat)};
  if (change.text().empty() && wanted->is_met_by(found, options.decisions)) return {};
  const std::string parting = first_difference(scenario, wanted->fingerprint, options.against, options.time_limit);
  std::string what = change.text();
  if (what.empty() && !wanted->decisions.empty() && wanted->is_met_by(found, true))
    what = "the fingerprint changed, but the decisions did not";
  return {fmt::format("the result is not the expected one{}\n  expected  {}\n  found     {}{}{}{}{}",
                      what.empty() ? "" : ": " + what, wanted->text(), found.text(), failed_checks, parting,
                      change.is_regression() ? change.how_to_accept() : hint, repeat)};
}

/// Only a test that has passed so far needs them.
void add_variations(const fs::path& scenario, const SuiteOptions& options, SuiteCase& each) {
  if (!each.test.failure.empty() || !each.verdict) return;
  const VariationResult varied = search_variations(scenario, options);
  each.test.failure = varied.failure;
  if (varied.without_result > 0)
    add_advisory(each.verdict->advisories, AdvisoryLevel::note,
                 {"variations_without_result", fmt::format("{} of {} variations of the faults gave no result",
                                                           varied.without_result, varied.tried)});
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
           .failure = fmt::format("{} expects it, but there is no such scenario\nif this is intended: {} "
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
  if (!problems.empty() && !update) throw UserError(join_text(problems, "\n"));
  return folders;
}

/// Keeps what is known of scenarios that gave no result, and of those that were not selected.
std::vector<fs::path> write_folders(const std::map<fs::path, Folder>& folders, const ScenarioSelection& selection) {
  std::vector<fs::path> written;
  for (const auto& [path, folder] : folders) {
    Expectations expectations = folder.expected;
    if (selection.searched.contains(path))
      std::erase_if(expectations, [&, &path = path](const auto& entry) { return !selection.has(path / entry.first); });
    for (const auto& [name, found] : folder.found) expectations[name] = found;
    const bool needed = !expectations.empty() || fs::exists(path / kExpectedFile);
    if (needed && write_expectations(path, expectations)) written.push_back(path / kExpectedFile);
  }
  return written;
}

}  // namespace

std::optional<SuiteResult> run_suite(const ScenarioSelection& selection, const SuiteOptions& options,
                                     const std::function<void(const SuiteCase&)>& report) {
  std::map<fs::path, Folder> folders = read_folders(selection, options.update);
  SuiteResult result;
  const auto add = [&](SuiteCase each) { report(result.cases.emplace_back(std::move(each))); };
  const auto compare = [&](const fs::path& scenario, const Trial& trial) {
    Folder& folder = folders.at(scenario.parent_path());
    const TrialJudgement judged = judge(scenario, trial, folder.expected, options);
    const std::string further = judge_further_seeds(scenario, trial, options.strict);
    SuiteCase each{{.folder = scenario.parent_path().string(),
                    .name = scenario.filename().string(),
                    .wall_time_s = trial.wall_time_s,
                    .failure = judged.failure + (judged.failure.empty() || further.empty() ? "" : "\n") + further},
                   trial.failure.empty() ? std::optional(recorded_form(trial.verdict)) : std::nullopt,
                   judged.change,
                   trial.verdict};
    each.seeds.add(trial.verdict, {.seed = trial.verdict.seed});
    for (const RunVerdict& verdict : trial.further_seeds)
      each.seeds.add(verdict, {.seed = trial.verdict.seed + each.seeds.runs});
    add_variations(scenario, options, each);
    if (each.found && judged.recordable) folder.found[scenario.filename()] = *each.found;
    add(std::move(each));
  };
  if (!run_trials(selection.scenarios, options, compare)) return std::nullopt;
  if (options.update) {
    result.updated = write_folders(folders, selection);
  } else {
    for (TestCase& test : stale(folders, selection)) add({std::move(test), std::nullopt});
  }
  return result;
}

}  // namespace conclave
