#include "simulator/run/causes/cause_summary.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <utility>

#include "core/text/join_text.hpp"
#include "simulator/run/results/verdicts/shown_verdict.hpp"

namespace conclave {

namespace {

using SummaryJson = nlohmann::ordered_json;

constexpr std::size_t kFaultsNamed = 4;

std::string faults_in_words(const SummaryJson& positions, const SummaryJson& faults) {
  std::vector<std::string> named;
  for (std::size_t i = 0; i < std::min(positions.size(), kFaultsNamed); i++) {
    const SummaryJson& fault = faults.at(positions[i].get<std::size_t>());
    named.push_back(fmt::format("{} ({})", fault.at("text").get<std::string>(), fault.at("entry").get<std::string>()));
  }
  if (positions.size() > named.size()) named.push_back(fmt::format("and {} more", positions.size() - named.size()));
  return join_text(named, "; ");
}

/// Checks that have the same conclusion as the first of them.
struct AlikeChecks {
  const SummaryJson* first;
  std::vector<std::string> names;
};

std::vector<AlikeChecks> alike_checks(const SummaryJson& checks) {
  const auto conclusion = [](SummaryJson check) {
    check.erase("name");
    if (check.at("result") == "needs_faults" || (check.contains("vacuous") && check.contains("without_faults")))
      check.at("without_faults").erase("detail");
    return check;
  };

  std::vector<AlikeChecks> groups;
  const auto is_vacuous = [](const SummaryJson& check) { return check.contains("vacuous"); };
  const bool any_violated = !std::all_of(checks.begin(), checks.end(), is_vacuous);
  for (const SummaryJson& check : checks) {
    if (any_violated && is_vacuous(check)) continue;
    auto group = std::ranges::find(groups, conclusion(check), [&](const auto& one) { return conclusion(*one.first); });
    if (group == groups.end()) group = groups.insert(group, {&check, {}});
    group->names.push_back(fmt::format("`{}`", check.at("name").get<std::string>()));
  }
  return groups;
}

void add_conclusion(const AlikeChecks& group, const SummaryJson& test, std::vector<CauseTestLine>& lines) {
  const SummaryJson &check = *group.first, &faults = test.at("faults");
  if (check.at("result") == "undecided" || (faults.empty() && check.contains("vacuous"))) return;

  const bool several = group.names.size() > 1;
  const std::string fail = join_text(group.names, ", ") + (!check.contains("vacuous") ? (several ? " fail" : " fails")
                                                           : several                  ? " are untested"
                                                                                      : " is untested");
  if (faults.empty()) return lines.push_back({"tested", fail + " without any fault; the scenario has none"});

  const SummaryJson& fault_free = check.at("without_faults");
  if (check.at("result") == "fails_without_faults" && check.contains("vacuous"))
    return lines.push_back({"tested", "the faults are not the reason why " + fail});
  if (check.at("result") == "fails_without_faults")
    return lines.push_back(
        {"tested",
         fmt::format("{} without any fault too{}", fail,
                     test.contains("kept_options") ? ", but with settings that were derived for the faults" : ""),
         shown_verdict(check.at("name").get<std::string>(), fault_free.at("detail").get<std::string>())});

  lines.push_back({"tested", fault_free.at("verdict") == "pass"
                                 ? fmt::format("{} {} without the faults", join_text(group.names, ", "),
                                               several ? "pass" : "passes")
                                 : fmt::format("{} only with faults; without them nothing is checked", fail)});

  const auto add = [&](const char* role) {
    if (!check.at(role).empty()) lines.push_back({role, faults_in_words(check.at(role), faults)});
  };
  add("necessary");
  add("redundant");
  if (check.at("sufficient") != check.at("necessary") && check.at("sufficient").size() < faults.size())
    add("sufficient");
  add("untested");
}

}  // namespace

std::vector<CauseTestLine> cause_summary(const nlohmann::ordered_json& test) {
  const std::string reason = test.value("reason", "");
  if (!test.contains("checks"))
    return {CauseTestLine{"not tested", "which faults the failure needs, because " + reason}};

  std::vector<CauseTestLine> lines;
  for (const AlikeChecks& group : alike_checks(test.at("checks"))) add_conclusion(group, test, lines);
  if (!lines.empty() && test.contains("kept_options"))
    lines.push_back(
        {"kept",
         fmt::format("all repeated runs have `{}` as derived for the limited or lossy links, so deleting a fault "
                     "from the file can give another result",
                     join_text(test.at("kept_options").get<std::vector<std::string>>(), "` and `"))});
  if (!reason.empty())
    lines.push_back({"not tested",
                     fmt::format("{}, because {} (`--cause-runs`)",
                                 lines.empty() ? "which faults the failure needs" : "further sets of faults", reason)});
  return lines;
}

}  // namespace conclave
