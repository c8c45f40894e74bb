#include "simulator/run/trials/determinism_check.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <istream>
#include <nlohmann/json.hpp>

#include "core/component.hpp"
#include "core/hash.hpp"
#include "core/text/json.hpp"
#include "simulator/process/interrupt.hpp"
#include "simulator/process/shell_word.hpp"
#include "simulator/run/judge/judged_run.hpp"

namespace conclave {

namespace {

constexpr const char* kDeterministicCheck = "deterministic";

bool is_of_users_outcome(const OutcomeResult& outcome) {
  const ComponentInfo* component = find_component(OutcomeKind::kName, outcome.family);
  return component && !component->built_in;
}

/// Built-in outcomes follow from the events, so only those of users can differ between runs with one fingerprint.
std::string digest_of_users_outcomes(const Report& report, std::istream* streamed) {
  const std::vector<OutcomeResult>& outcomes = report.measurements.outcomes;
  nlohmann::json stored;
  if (streamed && std::ranges::any_of(outcomes, is_of_users_outcome)) {
    stored = parse_json<nlohmann::json>(*streamed);
    streamed->clear();
    streamed->seekg(0);
  }

  nlohmann::json values = nlohmann::json::array();
  for (const OutcomeResult& outcome : outcomes) {
    if (!is_of_users_outcome(outcome)) continue;
    // Both forms pass through their text, which rounds and orders them alike.
    values.push_back(streamed ? stored[outcome.family] : parse_json<nlohmann::json>(json_line(outcome.value)));
  }
  return hash128(json_line(values)).text();
}

}  // namespace

std::optional<std::string> second_fingerprint(std::uint64_t seed, std::string_view input) {
  hear_interrupts();
  return reexecute(std::to_string(seed), input);
}

std::optional<SecondRun> SecondRun::requested() {
  std::optional<Reexecution> process = Reexecution::take();
  if (!process) return std::nullopt;
  SecondRun second;
  second.process_ = std::move(*process);
  return second;
}

void SecondRun::perform(const Scenario& scenario, const ResultDetail& detail) const {
  PreparedRun run(scenario);
  hear_interrupts();
  RunOptions options;
  options.poll = [](Time) { return interrupt_asked.load(); };
  const Report report = perform_run(run, {.options = std::move(options), .detail = detail});
  process_.reply(report.result.fingerprint.text() + " " + digest_of_users_outcomes(report, nullptr));
}

void check_determinism(Report& report, const std::string& second, std::istream* streamed_outcomes) {
  if (report.result.end.interrupted) return;

  const std::string fingerprint = second.substr(0, second.find(' '));
  std::string difference;
  if (report.result.fingerprint.text() != fingerprint) {
    difference = fmt::format("a second run had another fingerprint, {}", fingerprint);
  } else if (!second.ends_with(digest_of_users_outcomes(report, streamed_outcomes))) {
    difference = "a second run had the same events, but one of your outcomes gave other results";
  } else {
    return;
  }
  report.verdicts.checks.push_back({kDeterministicCheck, {.holds = false, .detail = std::move(difference)}});
}

void print_determinism(const Report& report, bool quiet) {
  for (const CheckResult& check : report.verdicts.checks) {
    if (check.name() != kDeterministicCheck || check.passes()) continue;
    fmt::print(stderr,
               "error: {}: the run is not deterministic\n"
               "      = `{} diff` of the scenario with itself shows the first event that differs, if there is one\n",
               check.reported().detail, program_name());
    return;
  }
  if (!quiet) fmt::print("       a second run had the same fingerprint\n");
}

}  // namespace conclave
