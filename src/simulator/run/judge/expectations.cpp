#include "simulator/run/judge/expectations.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <nlohmann/json.hpp>

#include "core/diagnostics.hpp"
#include "core/results/result_units.hpp"
#include "core/text/join_text.hpp"
#include "core/text/json.hpp"
#include "core/units.hpp"
#include "simulator/run/judge/shown_check.hpp"
#include "simulator/run/results/verdicts/shown_verdict.hpp"
#include "simulator/scenario/expectations/stated_warnings.hpp"
#include "simulator/scenario/python/python_files.hpp"
#include "simulator/trace/results/result_path.hpp"

namespace conclave {

namespace {

void judge_check(const ExpectedCheck& expected, const Report& report, std::vector<std::string>& problems) {
  const std::string wanted = expected.may_be_untested ? "untested" : expected.holds ? "pass" : "fail";
  bool found = false, verdict_met = false, words_met = false;
  std::string last;
  for (const CheckResult& check : report.verdicts.checks) {  // a checker may be there several times
    if (check.name() != expected.name) continue;
    found = true;
    const std::string_view failure = expected.holds && !check.violated() ? "untested" : "fail";
    last = fmt::format("{}: {}", check.passes() ? "pass" : failure, describe(check).detail);
    const bool met = check.passes() == expected.holds;
    if (expected.holds && !met) {  // each of them must pass
      verdict_met = false;
      break;
    }
    verdict_met = verdict_met || met;
    for (const std::string& form : {last, shown_verdict(expected.name, last)})
      words_met = words_met || (met && form.find(expected.says) != std::string::npos);
  }
  if (!found) {
    problems.push_back(fmt::format("check {}: expected {}, and it is not there", expected.name, wanted));
  } else if (!verdict_met) {
    problems.push_back(fmt::format("check {}: expected {}, found {}", expected.name, wanted, last));
  } else if (!words_met) {
    problems.push_back(fmt::format("check {}: expected to say `{}`, found {}", expected.name, expected.says, last));
  }
}

/// `expect` can name a bottleneck by its host, as in "host-0's uplink". `found` names its agents.
bool names_bottleneck_by_host(const ExpectedValue& expected, const std::string& found, const nlohmann::json& results) {
  if (!expected.path.ends_with(".bottleneck")) return false;
  const std::optional<nlohmann::json> host = find_result(results, expected.path + "_host");
  if (!host || !host->is_string()) return false;
  const std::string owner = host->get<std::string>() + "'s ";
  if (!expected.written.starts_with(owner)) return false;
  const std::string resource = expected.written.substr(owner.size());
  return found.ends_with(fmt::format("'s {}", resource)) || found.starts_with(fmt::format("the {} of ", resource));
}

void judge_value(const ExpectedValue& expected, const nlohmann::json& results, std::vector<std::string>& problems) {
  const auto problem = [&](const std::string& found) {
    problems.push_back(fmt::format("{}: expected {}, found {}", expected.path, expected.written, found));
  };
  const std::optional<nlohmann::json> found = find_result(results, expected.path);
  if (!found) {
    const std::string hint = suggestion(expected.path, number_paths(results));
    return problem(hint.empty() ? "nothing" : fmt::format("nothing; {}", hint));
  }
  std::optional<double> number = find_number(results, expected.path);
  std::string text = found->is_string() ? found->get<std::string>() : json_line(*found);
  if (names_bottleneck_by_host(expected, text, results)) return;
  if (!expected.range || !number) return text == expected.written ? void() : problem(text);
  const auto [low, high, kind] = *expected.range;
  if (!expected.share_of.empty()) {
    const double all = find_number(results, expected.share_of).value_or(0);
    text = fmt::format("{} of {} offered", text, all);
    if (all == 0) return problem(text);
    *number /= all;
  } else if (kind == Quantity::Kind::probability && *number > 1 && std::isinf(high)) {
    return problem(text + ", which is no share between 0 and 1; write the bound without `%`");
  } else if (kind == Quantity::Kind::duration && unit_of_path(expected.path) == "ns") {
    text = fmt::format("{} ({} ns)", rounded(Duration(std::llround(*number))), text);
  }
  if (*number < low || *number > high) problem(text);
}

void judge_warnings(const std::vector<std::string>& kinds, const Report& report, std::vector<std::string>& problems) {
  std::vector<std::string> found;
  for (const Advisory& warning : report.all_warnings()) {
    found.push_back(warning.kind);
    if (!states_warning(report.expect, warning.kind))
      problems.push_back(fmt::format("warning {}: not expected, found: {}", warning.kind, warning.text));
  }
  for (const std::string& kind : kinds)
    if (!kind.starts_with(kOptionalWarning) && !contains(found, kind))
      problems.push_back(fmt::format("warning {}: expected, and it is not there", kind));
}

/// A checker that has raised an exception has not found the expected violation, unless `says` names the exception.
void judge_exceptions(const Report& report, std::vector<std::string>& problems) {
  const Expect& expect = report.expect;
  for (const CheckResult& check : report.verdicts.checks) {
    const std::string& name = check.name();
    const auto named = [&](const ExpectedCheck& each) { return each.name == name && !each.says.empty(); };
    if (name == kExceptionCheck || check.reported().kind != "exception" || std::ranges::any_of(expect.checks, named))
      continue;
    if (text_named(check.reported().values, "exception") != "AssertionError" &&
        !expect.names_failure_of(std::string(kExceptionCheck)))
      problems.push_back(fmt::format("check {}: it raised an exception instead of giving a verdict", name));
  }
}

}  // namespace

std::vector<ExpectationResult> judge_expectations(const Report& report, const nlohmann::json& results) {
  std::vector<ExpectationResult> all;
  if (report.result.end.interrupted) return all;
  const auto problems_of = [&all](std::string name) -> std::vector<std::string>& {
    return all.emplace_back(ExpectationResult{std::move(name), {}}).problems;
  };
  const Expect& expect = report.expect;
  if (expect.passes) {
    std::vector<std::string>& problems = problems_of("verdict");
    if (report.passed() != *expect.passes)
      problems.push_back(
          fmt::format("verdict: expected {}, found {}", *expect.passes ? "pass" : "fail", report.verdict()));
  }
  for (const ExpectedCheck& check : expect.checks) judge_check(check, report, problems_of("checks." + check.name));
  for (const ExpectedValue& value : expect.values)
    judge_value(value, results, problems_of(std::string(kValueExpectation) + value.path));
  if (expect.warnings) judge_warnings(*expect.warnings, report, problems_of("warnings"));
  if (all.empty()) return all;
  judge_exceptions(report, problems_of("exceptions"));
  if (all.back().met()) all.pop_back();  // the scenario has not stated it
  return all;
}

std::string missed_text(const std::vector<ExpectationResult>& expectations, RequiredExpectations required) {
  if (required == RequiredExpectations::none) return {};
  if (required == RequiredExpectations::values) return missed_values_text(expectations);

  std::vector<std::string> missed;
  for (const ExpectationResult& each : expectations)
    if (!each.met()) missed.push_back(each.detail());
  return join_text(missed, "; ");
}

bool fails_only_expectations(const RunVerdict& verdict) {
  if (verdict.violation_of(kExpectCheck)) return true;
  return verdict.status == RunStatus::passed && !verdict.missed_expectations().empty();
}

std::vector<ExpectedValue> missed_measurements(const FinishedRun& run, const Measurements& measurements) {
  std::vector<ExpectedValue> missed;
  if (run.expect.values.empty()) return missed;

  const nlohmann::json figures = expected_figures_value(run, measurements);
  for (const ExpectedValue& value : run.expect.values) {
    std::vector<std::string> problems;
    if (find_result(figures, value.path)) judge_value(value, figures, problems);
    if (!problems.empty()) missed.push_back(value);
  }
  return missed;
}

bool has_value_within(const Expect& expect, std::string_view member) {
  // A path can begin with a function, such as `median(`.
  return std::ranges::any_of(expect.values, [&](const ExpectedValue& value) {
    return value.path.find(member) != std::string::npos || value.share_of.find(member) != std::string::npos;
  });
}

}  // namespace conclave
