#include "simulator/run/results/verdicts/run_verdict.hpp"

#include <algorithm>
#include <array>
#include <nlohmann/json.hpp>

#include "core/text/join_text.hpp"
#include "simulator/run/results/verdicts/shown_verdict.hpp"

namespace conclave {

std::string_view name_of(CheckState state) {
  static constexpr std::array kNames{"holds", "vacuous", "violated"};
  return kNames.at(static_cast<std::size_t>(state));
}

std::string_view name_of(AdvisoryLevel level) {
  return level == AdvisoryLevel::warning ? "warning" : "note";
}

std::string_view name_of(RunStatus status) {
  static constexpr std::array kNames{"passed",    "failed",        "invalid",     "crashed",
                                     "timed out", "out of memory", "interrupted", "machine fault"};
  return kNames.at(static_cast<std::size_t>(status));
}

CheckState stored_check_state(const nlohmann::ordered_json& check) {
  if (check.at("verdict") == "pass") return CheckState::holds;
  const bool vacuous = check.contains("state") ? check.at("state").get<std::string>() == name_of(CheckState::vacuous)
                                               : check.value("judged", std::uint64_t{1}) == 0;
  return vacuous ? CheckState::vacuous : CheckState::violated;
}

std::string CheckVerdict::text() const {
  std::string_view words = detail;
  if (state == CheckState::vacuous && words.starts_with(kVacuousPrefix)) words.remove_prefix(kVacuousPrefix.size());
  return shown_verdict(name, words);
}

std::string CheckVerdict::shown() const {
  return (state == CheckState::vacuous ? "untested: " : "") + text();
}

void add_advisory(std::vector<RunAdvisory>& list, AdvisoryLevel level, const Advisory& advisory) {
  std::string subject = advisory.kind;
  // The bottleneck is a measurement. Among equal hosts, it differs from seed to seed.
  for (const NamedValue& value : advisory.values)
    if (const auto* word = std::get_if<std::string>(&value.content); word && !value.name.starts_with("bottleneck"))
      subject += " " + *word;
  if (advisory.kind == kOtherAdvisory) subject = advisory.text;

  std::string topic = subject;
  const auto is_taken = [&](const RunAdvisory& other) {
    return other.level == level && other.topic == topic && other.text != advisory.text;
  };
  for (int use = 2; std::ranges::any_of(list, is_taken); use++) topic = fmt::format("{} {}", subject, use);
  list.push_back({level, advisory.kind, advisory.text, std::move(topic)});
}

std::vector<RunAdvisory> listed_advisories(const std::vector<Advisory>& warnings, const std::vector<Advisory>& notes) {
  std::vector<RunAdvisory> list;
  for (const Advisory& warning : warnings) add_advisory(list, AdvisoryLevel::warning, warning);
  for (const Advisory& note : notes) add_advisory(list, AdvisoryLevel::note, note);
  return list;
}

std::string ExpectationResult::detail() const {
  return join_text(problems, "; ");
}

std::string missed_values_text(const std::vector<ExpectationResult>& expectations) {
  std::vector<std::string> missed;
  for (const ExpectationResult& each : expectations)
    if (!each.met() && each.name.starts_with(kValueExpectation)) missed.push_back(each.detail());
  return join_text(missed, "; ");
}

std::vector<CheckVerdict> RunVerdict::failures() const {
  std::vector<CheckVerdict> failed;
  for (const CheckState state : {CheckState::violated, CheckState::vacuous})
    for (const CheckVerdict& check : checks)
      if (check.state == state) failed.push_back(check);
  return failed;
}

const CheckVerdict* RunVerdict::violation_of(std::string_view check) const {
  for (const CheckVerdict& each : checks)
    if (each.name == check && each.state == CheckState::violated) return &each;
  return nullptr;
}

std::vector<ExpectationResult> RunVerdict::missed_expectations() const {
  std::vector<ExpectationResult> missed;
  for (const ExpectationResult& expectation : expectations)
    if (!expectation.met()) missed.push_back(expectation);
  return missed;
}

bool RunVerdict::has_advisory(AdvisoryLevel level, std::string_view kind) const {
  return std::ranges::any_of(advisories,
                             [&](const RunAdvisory& each) { return each.level == level && each.kind == kind; });
}

nlohmann::ordered_json checks_json(const std::vector<CheckVerdict>& checks) {
  auto list = nlohmann::ordered_json::array();
  for (const CheckVerdict& check : checks) {
    list.push_back({{"name", check.name}, {"detail", check.detail}, {"state", name_of(check.state)}});
    if (!check.kind.empty()) list.back()["kind"] = check.kind;
  }
  return list;
}

nlohmann::ordered_json expectations_json(const std::vector<ExpectationResult>& expectations) {
  auto list = nlohmann::ordered_json::array();
  for (const ExpectationResult& each : expectations)
    list.push_back({{"name", each.name}, {"met", each.met()}, {"detail", each.detail()}});
  return list;
}

}  // namespace conclave
